-- Asks for a switchover: once for each time it is run, since the time is the request's ID.
local os = require("os")
local to = "any"
if actionParams ~= nil and actionParams["to"] ~= nil and actionParams["to"] ~= "" then
  to = actionParams["to"]
end
local request = os.date("!%Y-%m-%dT%H:%M:%SZ")
if to ~= "any" then
  local found = false
  if obj.status ~= nil then
    for _, member in ipairs(obj.status.members or {}) do
      if member.name == to and member.role == "replica" then
        found = true
      end
    end
  end
  if not found then
    error("There is no replica " .. to .. ": name a replica that is replicating, or any")
  end
  request = request .. " to=" .. to
end
if obj.metadata.annotations == nil then
  obj.metadata.annotations = {}
end
obj.metadata.annotations["radondb.com/switchover"] = request
return obj
