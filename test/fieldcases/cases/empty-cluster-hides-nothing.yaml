source: [own test]
about: A cluster without topics and groups is healthy for a user who may describe all of them. A revocation is noticed although nothing disappears.
brokers: {1: {}}
describes: {topics: [""], groups: [""]}
polls: 8
every: 15s
status: healthy
never_says: [not authorized to read any, hidden]
then:
  - describes: {topics: [], groups: []}
    polls: 8
    every: 1m
    status: warning
    says: [any topics]
    never_says: [any consumer groups]
