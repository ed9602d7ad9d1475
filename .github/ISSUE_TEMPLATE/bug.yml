name: Bug report
description: A wrong verdict, a wrong figure, an error or a crash
body:
  - type: markdown
    attributes:
      value: >-
        This issue is public. The files of a report are masked, but your own files are not. For a
        vulnerability, follow the security policy instead.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: command
    attributes:
      label: The command and its output
      description: If you use the library, give your test.
      render: text
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: The output of `patroni-chaos --version`
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: The output of `patroni-chaos doctor`
      description: It describes your machine and its container engine.
      render: text
    validations:
      required: true
  - type: textarea
    id: run
    attributes:
      label: run.json
      description: >-
        If a run began, attach run.json from its folder, which is reports/SCENARIO/latest by default. For a wrong
        verdict, attach the whole folder as a zip file, so that the run can be replayed.
