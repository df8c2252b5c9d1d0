RadonDBMembersDiffer:
  - when: a comparison has found a member that differs
    at: 3m
    series:
      radondb_verify_differing_members{demo}: 0 1 1 1
    fires: ["{demo}"]
  - when: the member has been rebuilt
    at: 3m
    series:
      radondb_verify_differing_members{demo}: 1 1 0 0
    fires: []
