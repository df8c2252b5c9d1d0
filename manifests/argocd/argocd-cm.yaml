# Generated from resource_customizations by npm run generate: kubectl patch -n argocd cm/argocd-cm --patch-file argocd-cm.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
  namespace: argocd
  labels:
    app.kubernetes.io/name: argocd-cm
    app.kubernetes.io/part-of: argocd
data:
  resource.customizations.health.radondb.com_Backup: |
    -- kstatus-compatible: generation, Stalled, Ready.
    if obj.metadata.deletionTimestamp ~= nil then
      return {status = "Progressing", message = "Being deleted"}
    end
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = "Waiting for the operator to reconcile this generation"}
    end
    local health = {status = "Progressing", message = "Waiting for the condition Ready"}
    for _, it in ipairs(obj.status.conditions or {}) do
      if it.type == "Stalled" and it.status == "True" then
        return {status = "Degraded", message = it.message}
      end
      if it.type == "Ready" then
        health.message = it.message
        if it.status == "True" then
          health.status = "Healthy"
        end
      end
    end
    return health
  resource.customizations.health.radondb.com_BackupSchedule: |
    -- kstatus-compatible: generation, Stalled, Ready.
    if obj.metadata.deletionTimestamp ~= nil then
      return {status = "Progressing", message = "Being deleted"}
    end
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = "Waiting for the operator to reconcile this generation"}
    end
    local health = {status = "Progressing", message = "Waiting for the condition Ready"}
    for _, it in ipairs(obj.status.conditions or {}) do
      if it.type == "Stalled" and it.status == "True" then
        return {status = "Degraded", message = it.message}
      end
      if it.type == "Ready" then
        health.message = it.message
        if it.status == "True" then
          health.status = "Healthy"
        end
      end
    end
    return health
  resource.customizations.health.radondb.com_MysqlCluster: |
    -- kstatus-compatible: generation, Stalled, Ready. What kstatus has no word for (paused, hibernated) is Suspended.
    local function condition(kind)
      if obj.status == nil or obj.status.conditions == nil then
        return nil
      end
      for _, it in ipairs(obj.status.conditions) do
        if it.type == kind then
          return it
        end
      end
      return nil
    end

    if obj.metadata.deletionTimestamp ~= nil then
      return {status = "Progressing", message = "Being deleted"}
    end
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = "Waiting for the operator to reconcile this generation"}
    end
    local stalled = condition("Stalled")
    if stalled ~= nil and stalled.status == "True" then
      return {status = "Degraded", message = stalled.message}
    end
    if obj.spec ~= nil and obj.spec.paused == true then
      return {status = "Suspended", message = "spec.paused is true: reconciliation is paused"}
    end
    local ready = condition("Ready")
    if ready == nil then
      return {status = "Progressing", message = "Waiting for the condition Ready"}
    end
    -- A volume that needs more space and cannot get it without a person.
    local expanded = condition("VolumesExpanded")
    local blocked = {MaximumSizeReached = true, QuotaExceeded = true, ExpansionNotSupported = true, ExpansionRefused = true, ExpansionInfeasible = true}
    if expanded ~= nil and blocked[expanded.reason] then
      return {status = "Degraded", message = expanded.message}
    end
    local replaced = condition("VolumesReplaced")
    if replaced ~= nil and replaced.reason == "ReplacingVolumes" then
      return {status = "Progressing", message = replaced.message}
    end
    local upgrading = condition("Upgrading")
    if upgrading ~= nil and upgrading.reason == "Held" and ready.status == "True" then
      return {status = "Suspended", message = upgrading.message}
    end
    if ready.status == "True" then
      -- Any other status would hold up the later sync waves until the window opens.
      local maintenance = condition("MaintenancePending")
      if maintenance ~= nil and maintenance.status == "True" then
        return {status = "Healthy", message = maintenance.message}
      end
      if upgrading ~= nil then
        return {status = "Progressing", message = upgrading.message}
      end
      return {status = "Healthy", message = ready.message}
    end
    if ready.reason == "ApplierStopped" then
      return {status = "Degraded", message = ready.message}
    end
    -- A standby that has followed and lost its link. One that is still being set up is Progressing.
    local sites = obj.status.sites
    if sites ~= nil and sites.lead ~= nil and sites.link == "Down" and ready.reason ~= "Hibernated" then
      return {status = "Degraded", message = ready.message}
    end
    if ready.reason == "Hibernated" then
      return {status = "Suspended", message = ready.message}
    end
    return {status = "Progressing", message = ready.message}
  resource.customizations.actions.radondb.com_MysqlCluster: |
    discovery.lua: |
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
    definitions:
      - name: pause
        action.lua: |
          -- The operator keeps its hands off; members fail over all the same. With selfHeal Argo CD takes it back when Git says otherwise.
          if obj.spec == nil then
            obj.spec = {}
          end
          obj.spec.paused = true
          return obj
      - name: restart
        action.lua: |
          -- Asks that all members restart in turn, the primary last and after it has handed over.
          local os = require("os")
          if obj.metadata.annotations == nil then
            obj.metadata.annotations = {}
          end
          obj.metadata.annotations["radondb.com/restart"] = os.date("!%Y-%m-%dT%H:%M:%SZ")
          return obj
      - name: resume
        action.lua: |
          if obj.spec ~= nil then
            obj.spec.paused = false
          end
          return obj
      - name: switchover
        action.lua: |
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
  resource.customizations.health.radondb.com_MysqlDatabase: |
    -- kstatus-compatible: generation, Stalled, Ready.
    if obj.metadata.deletionTimestamp ~= nil then
      return {status = "Progressing", message = "Being deleted"}
    end
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = "Waiting for the operator to reconcile this generation"}
    end
    local health = {status = "Progressing", message = "Waiting for the condition Ready"}
    for _, it in ipairs(obj.status.conditions or {}) do
      if it.type == "Stalled" and it.status == "True" then
        return {status = "Degraded", message = it.message}
      end
      if it.type == "Ready" then
        health.message = it.message
        -- A standby replicates the object's result, and waiting for it would block later sync waves.
        if it.status == "True" or it.reason == "ClusterIsStandby" or it.reason == "ClusterIsMigrating" then
          health.status = "Healthy"
        end
      end
    end
    return health
  resource.customizations.health.radondb.com_MysqlUser: |
    -- kstatus-compatible: generation, Stalled, Ready.
    if obj.metadata.deletionTimestamp ~= nil then
      return {status = "Progressing", message = "Being deleted"}
    end
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = "Waiting for the operator to reconcile this generation"}
    end
    local health = {status = "Progressing", message = "Waiting for the condition Ready"}
    for _, it in ipairs(obj.status.conditions or {}) do
      if it.type == "Stalled" and it.status == "True" then
        return {status = "Degraded", message = it.message}
      end
      if it.type == "Ready" then
        health.message = it.message
        -- A standby replicates the object's result, and waiting for it would block later sync waves.
        if it.status == "True" or it.reason == "ClusterIsStandby" or it.reason == "ClusterIsMigrating" then
          health.status = "Healthy"
        end
      end
    end
    return health
  resource.customizations.health.radondb.com_Restore: |
    -- kstatus-compatible: generation, Stalled, Ready.
    if obj.metadata.deletionTimestamp ~= nil then
      return {status = "Progressing", message = "Being deleted"}
    end
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = "Waiting for the operator to reconcile this generation"}
    end
    local health = {status = "Progressing", message = "Waiting for the condition Ready"}
    for _, it in ipairs(obj.status.conditions or {}) do
      if it.type == "Stalled" and it.status == "True" then
        return {status = "Degraded", message = it.message}
      end
      if it.type == "Ready" then
        health.message = it.message
        if it.status == "True" then
          health.status = "Healthy"
        end
      end
    end
    return health
