RadonDBVolumeCannotGrow:
  - when: an expansion keeps failing, for changing reasons
    at: 21m
    series:
      radondb_automation_condition{demo,condition="VolumesExpanded",reason="Expanding"}: 1x9 stale
      radondb_automation_condition{demo,condition="VolumesExpanded",reason="ExpansionFailing"}: _x10 1x15
    fires: ["{demo}"]
  - when: an expansion finishes within minutes
    at: 21m
    series:
      radondb_automation_condition{demo,condition="VolumesExpanded",reason="Expanding"}: 1x4 stale
    fires: []
RadonDBVolumeReplacementRefused:
  - when: the data does not fit
    at: 16m
    series:
      radondb_automation_condition{demo,condition="VolumesReplaced",reason="DataDoesNotFit"}: 1
    fires: ["{demo}"]
  - when: the replacement waits for the maintenance window
    at: 16m
    series:
      radondb_automation_condition{demo,condition="VolumesReplaced",reason="ReplacementWaits"}: 1
    fires: []
RadonDBLostMemberNotReplaced:
  - when: another voter is unhealthy
    at: 31m
    series:
      radondb_automation_condition{demo,condition="LostMembersReplaced",reason="RepairBlocked"}: 1
    fires: ["{demo}"]
  - when: the delay of the spec has not passed
    at: 31m
    series:
      radondb_automation_condition{demo,condition="LostMembersReplaced",reason="NodeGone"}: 1
    fires: []
