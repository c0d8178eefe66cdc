source: [own test]
about: An overloaded controller looks like a missing one, so the problem says that the request timed out.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {errors: {ListPartitionReassignments: 7}}}
says: ['no active controller.*a request to the controller timed out']
then:
  - brokers: {1: {errors: {ListPartitionReassignments: -1}}}
    polls: 2
    says: ['no active controller']
    never_says: ['a request to the controller timed out']
