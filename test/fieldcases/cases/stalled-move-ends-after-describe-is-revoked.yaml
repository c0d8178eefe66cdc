source: [own test]
about: >-
  A move has stalled, and the list of reassignments is denied from then on. The note and the risk stay while the new
  replica is out of sync, and end when the partition shows that the move is over.
brokers: {1: {}, 2: {}, 3: {}, 4: {state: down}}
topics:
  archive: {partitions: [{replicas: [1, 2, 4, 3], isr: [1, 2, 3], adding: [4], removing: [3], end: 400}]}
polls: 18
every: 1m
says: [A reassignment is copying, The reassignment of .* is not making progress]
then:
  - describes: {cluster: false, topics: [""], groups: [""]}
    polls: 3
    says: [A reassignment is copying, The reassignment of .* is not making progress]
  - brokers: {4: {}}
    topics:
      archive: {partitions: [{replicas: [1, 2, 4], end: 400}]}
    polls: 3
    never_says: [A reassignment is copying, The reassignment of .* is not making progress]
