import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, it, onTestFinished } from 'vitest'
import { heartbeat } from '../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { syncGroup } from '../../broker-core/kafka/protocol/messages/14-sync-group.ts'
import { openClusterIds } from '../../src-main/settings/cluster-ids.ts'
import { createBrokerRequester, createTopic } from '../helpers/clients/broker-requests.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { kcat, kcatPath } from '../helpers/clients/kcat.ts'
import { rawClient, scriptedBroker } from '../helpers/clusters/scripted-proxy.ts'
import { newDataFolder, projectFolder, removeDataFolder } from '../helpers/app/serve-process.ts'

/** Runs built programs with a temporary directory and a data directory of their own. */
function newUser() {
  const home = newDataFolder()
  const [temporary, data] = [join(home, 'tmp'), join(home, 'brokerbench')]
  for (const folder of [temporary, data]) mkdirSync(folder)
  onTestFinished(() => removeDataFolder(home))
  function start(program: string, args: readonly string[]) {
    const env = { ...process.env, TMPDIR: temporary, XDG_DATA_HOME: home }
    const child = spawn(process.execPath, [join(projectFolder, 'out', 'main', `${program}.js`), ...args], { env })
    const output = { stdout: '', stderr: '' }
    for (const name of ['stdout', 'stderr'] as const) child[name].on('data', part => (output[name] += String(part)))
    onTestFinished(() => void child.kill('SIGKILL'))
    return { child, output, ended: once(child, 'close').then(([status]) => ({ status: status as number, ...output })) }
  }
  async function proxy(...args: string[]) {
    const started = start('proxy', args)
    const failed = started.ended.then(({ stderr }) => Promise.reject(new Error(stderr)))
    const [line] = (await Promise.race([once(createInterface({ input: started.child.stdout }), 'line'), failed])) as [string]
    const addresses = /^ready bootstrap=(\S+)$/.exec(line)?.[1]?.split(',') ?? []
    return { ...started, bootstrap: addresses[0] ?? '', ports: addresses.map(it => Number(it.split(':')[1])) }
  }
  return { temporary, data, start, proxy, run: (...args: string[]) => start('kafka-commands', args).ended }
}

async function clusterWithOrders(options: Parameters<typeof startCluster>[0]) {
  const [cluster, talk] = [await startCluster(options), createBrokerRequester()]
  onTestFinished(async () => (talk.close(), await cluster.close()))
  const port = cluster.bootstrap[0]?.port ?? 0
  await createTopic(talk, port, { name: 'orders', replicationFactor: options?.brokers ?? 3 })
  return { cluster, address: `127.0.0.1:${port}` }
}

it('serves kcat, the doctor and faults, takes a new broker, and leaves nothing behind', async ({ skip }) => {
  skip(kcatPath === undefined, 'kcat is not here')
  const { cluster, address } = await clusterWithOrders({ brokers: 2, observers: 1 })
  const user = newUser()
  const { bootstrap, ports, child, ended } = await user.proxy('--to', address)
  expect(ports).toHaveLength(3)
  const write = (to: string, value: string) =>
    kcat(['-b', to, '-P', '-t', 'orders', '-X', 'client.id=billing', '-X', 'acks=1'], value)
  expect(await write(bootstrap, 'one')).toMatchObject({ status: 0 })
  expect((await user.run('doctor', '-b', bootstrap)).stdout).toMatch(/acks.*Clients: "billing"/s)

  const fault = { api: 'Produce', error: 'TOPIC_AUTHORIZATION_FAILED' }
  const url = (await user.run('faults', 'url', '-b', bootstrap)).stdout.trim()
  expect((await fetch(url, { method: 'POST', body: JSON.stringify(fault) })).status).toBe(201)
  expect((await write(bootstrap, 'refused')).stderr).toContain('Topic authorization failed')
  expect(await write(address, 'direct')).toMatchObject({ status: 0 })
  expect((await user.run('faults', 'list', '-b', bootstrap)).stdout).toContain('1 hit')
  expect((await user.run('faults', 'add', '-b', bootstrap, '--kill', '--broker', '1')).stderr).toContain('only its own clients')
  await user.run('faults', 'clear', '-b', bootstrap)
  await write(bootstrap, 'two')
  await expect.poll(async () => (await kcat(['-b', bootstrap, '-C', '-t', 'orders', '-e'])).stdout).toBe('one\ndirect\ntwo\n')

  const added = await cluster.start(3)
  await added.ready
  await cluster.caughtUp()
  const third = /broker 3 at (\S+)/.exec((await kcat(['-b', bootstrap, '-L'])).stdout)?.[1] ?? ''
  expect(third).not.toBe(`127.0.0.1:${added.port}`)
  expect((await user.run('doctor', '-b', third)).stdout).toContain('"billing"')

  child.kill('SIGTERM')
  expect(await ended).toMatchObject({ status: 0, stderr: '' })
  expect(readdirSync(user.temporary)).toEqual([])
})

it('stays on the cluster of a saved connection, also after a restart, until another is accepted', async ({ skip }) => {
  skip(process.platform !== 'linux', 'needs Linux')
  const [user, broker] = [newUser(), await scriptedBroker()]
  broker.script = ({ answer }) => answer(heartbeat, {})
  const profile = { id: 'c1', name: 'staging', bootstrap: [`127.0.0.1:${broker.port}`], colour: null, readOnly: false }
  writeFileSync(join(user.data, 'settings.json'), JSON.stringify({ profiles: [profile] }))
  const { ports, output } = await user.proxy('-c', 'staging')
  const call = async () => (await rawClient(ports[1] ?? 0)).call(heartbeat, 0).then(() => 'served', String)
  const refusal = /cluster new instead of cluster scripted\. .*`brokerbench cluster accept-id -c staging/
  broker.clusterId = 'new'
  expect(await call()).toContain('closed')
  await expect.poll(() => output.stderr).toMatch(refusal)
  expect(await user.start('proxy', ['-c', 'staging']).ended).toMatchObject({ status: 1, stderr: expect.stringMatching(refusal) })
  expect(broker.asked).toEqual([])
  openClusterIds(user.data, () => undefined).accept(profile, 'new')
  await expect.poll(call).toBe('served')
})

it('says in one line why it cannot start', async () => {
  const [user, broker, gone] = [newUser(), await scriptedBroker(), await scriptedBroker()]
  await gone.close()
  const to = ['--to', `127.0.0.1:${broker.port}`]
  const cases: readonly [string[], number, RegExp][] = [
    [[], 2, /needs --to HOST:PORT/],
    [[...to, '--map', 'kafka'], 2, /--map: "kafka" is not a mapping/],
    [[...to, '--port', String(broker.port)], 1, /already in use/],
    [['--to', `127.0.0.1:${gone.port}`], 1, /cannot use 127.0.0.1:\d+: .*ECONNREFUSED/],
    [['-c', 'nowhere'], 1, /no saved connection "nowhere"/],
  ]
  for (const [args, status, line] of cases) {
    const ended = await user.start('proxy', args).ended
    expect([ended.status, ended.stdout, ended.stderr.trim().split('\n')]).toEqual([status, '', [expect.stringMatching(line)]])
  }
  expect(readdirSync(user.temporary)).toEqual([])
})

it('serves 5,000 connections at once, and closes those to the broker with them', async () => {
  const broker = await scriptedBroker()
  broker.script = ({ answer }) => answer(heartbeat, {})
  const { ports } = await newUser().proxy('--to', `127.0.0.1:${broker.port}`)
  const clients: Awaited<ReturnType<typeof rawClient>>[] = []
  const callOn = (some: typeof clients) => Promise.all(some.map(client => client.call(heartbeat, 0)))
  while (clients.length < 5_000) {
    clients.push(...(await Promise.all(Array.from({ length: 250 }, () => rawClient(ports[1] ?? 0)))))
    await callOn(clients.slice(-250))
  }
  expect(await callOn(clients)).toHaveLength(5_000)
  for (const { socket } of clients) socket.end()
  await expect.poll(() => broker.sockets.size).toBe(0)
})

it('takes only two responses of 100 MB from the broker while nobody reads, and then delivers all', async () => {
  const broker = await scriptedBroker()
  const assignment = new Uint8Array(100_000_000)
  broker.script = ({ answer }) => answer(syncGroup, { assignment })
  const { ports } = await newUser().proxy('--to', `127.0.0.1:${broker.port}`)
  const clients = await Promise.all([1, 2, 3, 4, 5].map(() => rawClient(ports[1] ?? 0)))
  for (const client of clients) {
    client.socket.pause()
    client.send(syncGroup, 3)
  }
  const taken = () => broker.asked.filter(({ socket }) => socket.writableLength === 0).length
  await expect.poll(() => [broker.asked.length, taken()]).toEqual([5, 2])
  for (const { socket } of clients) socket.resume()
  const sizes = await Promise.all(clients.map(async client => (await client.next()).length))
  expect(sizes).toEqual(clients.map(() => assignment.length + 14))
})
