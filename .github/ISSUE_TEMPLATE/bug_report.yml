name: Bug report
description: evenkeel fails, shows something wrong, or misses a problem.
body:
  - type: markdown
    attributes:
      value: |
        Reports and logs name your hosts, topics and groups. Remove what must not be public.
        Report a vulnerability in private, with **Report a vulnerability** on the tab **Security**.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: version
    attributes:
      label: Version
      description: The output of `evenkeel version`, your Kafka release, and whether it uses ZooKeeper or KRaft.
      render: text
    validations:
      required: true
  - type: textarea
    id: check
    attributes:
      label: Report
      description: The output of `evenkeel check --output=json`. Run it with `--url` or on evenkeel's host, if possible while the bug shows.
      render: json
  - type: textarea
    id: incident
    attributes:
      label: Incident
      description: For a false, late or missing alert, the notification and the output of `evenkeel history ID`. `evenkeel history --at=03:00` shows the ID.
  - type: textarea
    id: log
    attributes:
      label: Log
      description: evenkeel's log, from a few minutes before it happened.
      render: text
  - type: textarea
    id: configuration
    attributes:
      label: Configuration
      description: Your flags or configuration file, without passwords, keys and tokens.
      render: yaml
