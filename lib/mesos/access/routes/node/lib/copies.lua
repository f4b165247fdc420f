-- Part of HAProxy: keeps the servers of each backend equal to the copies that may get requests, without a reload.
--
-- The agent writes the copies to a file and asks for the router's state, which runs the fetch "follow". A process that a reload has
-- replaced cannot be asked, but its kept connections may still bring a request. So it runs that fetch before each one.
--
-- From HAProxy 2.9 on, a replaced process ignores a new address of a server. So it only gives up servers, and reaches newer copies
-- through the server "direct".
local RUN = "/run/mesos-router/"

local time, copies_id = 0, nil -- of what was applied last
local checked = os.time() -- when a load balancer last asked; one may have done so just before this process began
local tasks = {} -- by name: its "backends" with the port of each, the set of those "ports", and the "copies" that they have, as text
local slots = {} -- by backend: the "ADDRESS:PORT" of each server in use, when each other one became free, and the copies without one

local function read(name)
  local file = io.open(RUN .. name)
  if not file then return nil end
  local text = file:read("a")
  file:close()
  return text
end

local function find_tasks()
  for name in pairs(core.backends) do
    local task, port = name:match("^(.+):([1-9]%d*):%d+$")
    if task then
      tasks[task] = tasks[task] or { backends = {}, ports = {}, copies = "" }
      tasks[task].backends[name], tasks[task].ports[port] = port, true
    end
  end
end

-- The targets of a backend. While an update changes the only port of a task, each copy gets requests at its own.
local function targets(copies, port, routed)
  local found = {}
  for address, ports in copies:gmatch("(%S+) ([%d,]*%d)%S*") do -- without published ports
    if ("," .. ports .. ","):find("," .. port .. ",", 1, true) then
      found[address .. ":" .. port] = true
    elseif ports:match("^[1-9]%d*$") and not routed[ports] then
      found[address .. ":" .. ports] = true
    end
  end
  return found
end

local function follow(name, servers, wanted, is_replaced)
  slots[name] = slots[name] or { used = {}, freed = {} }
  local used, freed = slots[name].used, slots[name].freed
  local gone = {}
  for id, target in pairs(used) do
    if wanted[target] then wanted[target] = nil else gone[#gone + 1] = id end
  end
  local function free(id)
    servers[id]:set_maint() -- its open requests go on
    used[id], freed[id] = nil, os.time()
  end
  if is_replaced then
    slots[name].others = {}
    for target in pairs(wanted) do table.insert(slots[name].others, target) end
    wanted = {}
  end
  for target in pairs(wanted) do
    local oldest
    for id in pairs(servers) do
      if id ~= "direct" and not used[id] and (not oldest or (freed[id] or 0) < (freed[oldest] or 0)) then oldest = id end
    end
    if not oldest and #gone > 0 then
      oldest = table.remove(gone)
      free(oldest)
    end
    if not oldest then break end -- more copies than are declared: they are about to end
    local address, port = target:match("^(.+):(%d+)$")
    servers[oldest]:set_addr(address, port)
    servers[oldest]:set_ready()
    used[oldest] = target
  end
  -- last, so that a backend is never without a server in between
  for _, id in ipairs(gone) do free(id) end
end

local function follow_changed(is_replaced)
  local lines = {}
  for name, copy in (read("copies") or ""):gmatch("(%S+) (%S+ %S+) %S+\n") do
    lines[name] = lines[name] or {}
    table.insert(lines[name], copy)
  end
  for name, task in pairs(tasks) do
    local copies = table.concat(lines[name] or {}, "\n")
    if copies ~= task.copies then
      for backend, port in pairs(task.backends) do
        follow(backend, core.backends[backend].servers, targets(copies, port, task.ports), is_replaced)
      end
      task.copies = copies
    end
  end
end

local function follow_all(has_started)
  local its_time, id = (read("state") or ""):match("^(%d+) (%S+)\n")
  if not id then return end
  if id ~= copies_id then follow_changed(has_started and core.get_info().Stopping == 1) end
  time, copies_id = its_time, id
end

-- From HAProxy 2.9 on, a server gets its new address a moment later. Its first check could come before that, and mark it as down.
local unchecked = {}
local function lacks_address(server) return server:get_addr():match("^0%.0%.0%.0:") end

core.register_init(function() -- before the first request
  find_tasks()
  follow_all(false)
  for backend, slot in pairs(slots) do
    for id in pairs(slot.used) do
      local server = core.backends[backend].servers[id]
      if lacks_address(server) then
        server:check_disable()
        table.insert(unchecked, server)
      end
    end
  end
end)

core.register_task(function()
  for _, server in ipairs(unchecked) do
    while lacks_address(server) do core.msleep(10) end
    server:check_enable()
  end
end)

-- Unlike a task or an action, a fetch is never interrupted by another one.
core.register_fetches("follow", function()
  follow_all(true)
  return copies_id or "none"
end)
core.register_fetches("copy", function(txn)
  local others = (slots[txn.f:be_name()] or {}).others or {}
  return #others > 0 and others[math.random(#others)] or "none"
end)
core.register_fetches("closes", function() return read("closes") and "yes" or "no" end)
core.register_fetches("state", function() return time .. " " .. (os.time() - checked) end)
core.register_fetches("checked", function()
  checked = os.time()
  return "healthy"
end)
