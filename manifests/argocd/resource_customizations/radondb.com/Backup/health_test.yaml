tests:
  - healthStatus:
      status: Healthy
      message: "The backup is stored."
    inputPath: testdata/healthy.yaml
  - healthStatus:
      status: Progressing
      message: "The Job is taking the backup."
    inputPath: testdata/running.yaml
  - healthStatus:
      status: Degraded
      message: "The store is full."
    inputPath: testdata/failed.yaml
