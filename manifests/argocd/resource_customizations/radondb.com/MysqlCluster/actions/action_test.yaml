discoveryTests:
  - inputPath: testdata/healthy.yaml
    result:
      - name: switchover
        displayName: Switch over
        iconClass: fa fa-fw fa-random
        disabled: false
        params:
          - name: to
      - name: restart
        displayName: Rolling restart
        iconClass: fa fa-fw fa-recycle
        disabled: false
      - name: pause
        displayName: "Pause reconciliation"
        iconClass: fa fa-fw fa-pause
        disabled: false
  - inputPath: testdata/paused.yaml
    result:
      - name: switchover
        displayName: Switch over
        iconClass: fa fa-fw fa-random
        disabled: true
        params:
          - name: to
      - name: restart
        displayName: Rolling restart
        iconClass: fa fa-fw fa-recycle
        disabled: true
      - name: resume
        displayName: "Resume"
        iconClass: fa fa-fw fa-play
        disabled: false
  - inputPath: testdata/hibernated.yaml
    result:
      - name: switchover
        displayName: Switch over
        iconClass: fa fa-fw fa-random
        disabled: true
        params:
          - name: to
      - name: restart
        displayName: Rolling restart
        iconClass: fa fa-fw fa-recycle
        disabled: true
      - name: pause
        displayName: "Pause reconciliation"
        iconClass: fa fa-fw fa-pause
        disabled: false
  - inputPath: testdata/starting.yaml
    result:
      - name: switchover
        displayName: Switch over
        iconClass: fa fa-fw fa-random
        disabled: true
        params:
          - name: to
      - name: restart
        displayName: Rolling restart
        iconClass: fa fa-fw fa-recycle
        disabled: false
      - name: pause
        displayName: "Pause reconciliation"
        iconClass: fa fa-fw fa-pause
        disabled: false
  - inputPath: testdata/no_status.yaml
    result:
      - name: switchover
        displayName: Switch over
        iconClass: fa fa-fw fa-random
        disabled: true
        params:
          - name: to
      - name: restart
        displayName: Rolling restart
        iconClass: fa fa-fw fa-recycle
        disabled: false
      - name: pause
        displayName: "Pause reconciliation"
        iconClass: fa fa-fw fa-pause
        disabled: false
actionTests:
  - action: switchover
    inputPath: testdata/healthy.yaml
    expectedOutputPath: testdata/switchover_any.yaml
  - action: switchover
    inputPath: testdata/healthy.yaml
    expectedOutputPath: testdata/switchover_any.yaml
    parameters:
      to: "any"
  - action: switchover
    inputPath: testdata/healthy.yaml
    expectedOutputPath: testdata/switchover_to.yaml
    parameters:
      to: "demo-2"
  - action: switchover
    inputPath: testdata/healthy.yaml
    expectedErrorMessage: "There is no replica demo-0"
    parameters:
      to: "demo-0"
  - action: switchover
    inputPath: testdata/healthy.yaml
    expectedErrorMessage: "There is no replica demo-9"
    parameters:
      to: "demo-9"
  - action: restart
    inputPath: testdata/healthy.yaml
    expectedOutputPath: testdata/restart.yaml
  - action: pause
    inputPath: testdata/healthy.yaml
    expectedOutputPath: testdata/pausing.yaml
  - action: resume
    inputPath: testdata/paused.yaml
    expectedOutputPath: testdata/resumed.yaml
