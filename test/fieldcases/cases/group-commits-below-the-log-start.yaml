source: [CallistoLabsNYC/samsa 120]
about: >
  Retention has deleted the first 22 messages. The member keeps committing offset 0 and never resets it, so it reads nothing.
  Three messages can be read. The cause is in the numbers: the commit is below the start of the log.
brokers: {1: {}}
topics: {notices: {partitions: [{replicas: [1], start: 22, end: 22}]}}
groups:
  mailer:
    members: [{subscribed: [notices], assigned: {notices: [0]}}]
    commits: {notices: {0: 0}}
then:
  - topics: {notices: {partitions: [{replicas: [1], start: 22, end: 25}]}}
    polls: 20
    every: 15s
    says: [out of range in notices-0, 3 messages are waiting]
    never_says: ["25 messages are waiting"]
  # The member resets its offset to the start of the log, and hangs there.
  - groups:
      mailer:
        members: [{subscribed: [notices], assigned: {notices: [0]}}]
        commits: {notices: {0: 22}}
    polls: 20
    every: 15s
    says: [no new commits, 3 messages are waiting]
    never_says: [out of range]
