clusters:
	- name: prod
