source: [segmentio/kafka-go 1308]
about: >
  A former owner commits an old offset on a quiet partition. The member has read everything, so the lag of one message stays.
  The reason keeps saying that the offset went back, until the group commits again.
brokers: {1: {}}
topics: {rare: {partitions: [{replicas: [1], end: 5}]}}
groups:
  mailer:
    members: [{subscribed: [rare], assigned: {rare: [0]}}]
    commits: {rare: {0: 5}}
polls: 3
every: 15s
then:
  - groups:
      mailer:
        members: [{subscribed: [rare], assigned: {rare: [0]}}]
        commits: {rare: {0: 4}}
    polls: 25
    every: 1m
    says: [no new commits, moved the offset backwards in rare-0]
  - topics: {rare: {partitions: [{replicas: [1], end: 9}]}}
    groups:
      mailer:
        members: [{subscribed: [rare], assigned: {rare: [0]}}]
        commits: {rare: {0: 5}}
    polls: 25
    every: 1m
    says: [no new commits]
    never_says: [backwards]
