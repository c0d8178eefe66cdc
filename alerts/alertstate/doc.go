// Package alertstate follows problems and risks from poll to poll, and decides which alerts fire for them. It knows no
// alert by name: package alert declares what is special about each.
//
// The checks supply these:
//
//   - A problem is what a check finds, such as a broker that is down. It is stale while no poll can check it.
//   - A part is a problem that a larger one explains, such as one broker of a rack that is down.
//   - A condition is an alert whose criteria a problem meets. Its delay is running, even if it will never fire.
//   - A culprit makes a condition true. It is usually a server, and otherwise a topic, a certificate or the like. An
//     indirect culprit, such as the whole cluster, only adds up the occurrences of servers that take turns.
//   - An excuse is a harmless explanation, such as announced maintenance.
//
// The tracker remembers these:
//
//   - A failure is one condition with one culprit. Problems merge and split while things get worse, but failures do not.
//     Its own alert is the one that it would have on a healthy cluster.
//   - An occurrence is a period in which a failure is present. A failure with many occurrences is recurring.
//   - A failure is masked while a worse condition replaces it: an offline partition cannot reject writes.
//   - Harm is a failure that may make clients fail. An [Outage] is harm without a break, and has one clock. A break
//     is a poll that shows the partitions, and no harm that is still within the built-in delay of its alert.
//   - An alert is firing for as long as Alertmanager may know it, which is [KeepFiring] beyond the first poll without it.
//
// The rules decide with these:
//
//   - A case is a failure together with a problem that shows it. A round is one poll's pass over all cases.
//   - An alert is active if a rule has chosen it for a case, whether it is still pending or has fired.
//   - A cover is the active alert of another failure that makes a failure's own alert unnecessary.
//   - A failure is reported once its own alert, a stand-in or a cover has fired for it.
//   - A page is a critical alert. If it stays for another failure that it has reported, that one's alert is its stage.
//   - A failure is later than an alert if it began after the alert had fired. If that is its own alert, a stand-in with
//     another name fires, so that no silence matches.
//   - A hider is an active alert that says why evenkeel cannot check other problems, which are then hidden.
//
// [Tracker.Update] has three steps. It matches what the checks have found with the problems of the last poll
// (tracker.go), records the occurrences of their failures (recorder.go), and applies an ordered list of rules to each
// case (rules.go). Each problem gets the name of the rule that applied.
//
// [Fired.Next] then says which alerts of problems, risks and tests have fired or resolved. The record of incidents, the
// log and evenkeel's own sender only pass that on.
package alertstate
