tests:
  - healthStatus:
      status: Healthy
      message: "The data is restored."
    inputPath: testdata/restored.yaml
  - healthStatus:
      status: Progressing
      message: "Replaying: 1.0 MB of 4.0 MB."
    inputPath: testdata/restoring.yaml
  - healthStatus:
      status: Degraded
      message: "The cluster is on another timeline."
    inputPath: testdata/failed.yaml
