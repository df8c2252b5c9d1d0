local paused = obj.spec ~= nil and obj.spec.paused == true
local hibernated = obj.spec ~= nil and obj.spec.replicas == 0
local replicas = 0
if obj.status ~= nil then
  for _, member in ipairs(obj.status.members or {}) do
    if member.role == "replica" and member.state == "following" and member.errant == nil then
      replicas = replicas + 1
    end
  end
end

local actions = {}
actions["switchover"] = {
  ["displayName"] = "Switch over",
  ["iconClass"] = "fa fa-fw fa-random",
  ["disabled"] = paused or replicas == 0,
  ["params"] = {{["name"] = "to"}}
}
actions["restart"] = {
  ["displayName"] = "Rolling restart",
  ["iconClass"] = "fa fa-fw fa-recycle",
  ["disabled"] = paused or hibernated
}
if paused then
  actions["resume"] = {["displayName"] = "Resume", ["iconClass"] = "fa fa-fw fa-play"}
else
  actions["pause"] = {["displayName"] = "Pause reconciliation", ["iconClass"] = "fa fa-fw fa-pause"}
end
return actions
