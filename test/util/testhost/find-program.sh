#!/bin/sh
# find-program.sh NAME: prints the path of a program, under any of the names that systems give it.
case $1 in
alertmanager) set -- alertmanager prometheus-alertmanager ;;
nginx) set -- nginx /usr/sbin/nginx ;;
chrome)
	set -- chromium google-chrome google-chrome-stable chromium-browser chrome
	for folder in /Applications "$HOME/Applications"; do
		set -- "$@" "$folder/Google Chrome.app/Contents/MacOS/Google Chrome" "$folder/Chromium.app/Contents/MacOS/Chromium"
	done
	;;
esac
for name; do
	command -v "$name" && exit
done
exit 1
