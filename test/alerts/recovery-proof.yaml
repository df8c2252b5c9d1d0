RadonDBRecoveryProofFailed:
  - when: a proof failed, even if the next one succeeded at once
    at: 6m
    series:
      radondb_recovery_proof_failed{demo}: 0 1 0 0 0 0 0
    fires: ["{demo}"]
  - when: the failure is over
    at: 20m
    series:
      radondb_recovery_proof_failed{demo}: 1 0+0x20
    fires: []
RadonDBRecoveryProofOverdue:
  - when: no proof ends
    at: 20m
    series:
      radondb_recovery_proof_deadline_timestamp_seconds{demo}: 60
    fires: ["{demo}"]
  - when: proofs keep succeeding
    at: 20m
    series:
      radondb_recovery_proof_deadline_timestamp_seconds{demo}: 600+60x20
    fires: []
