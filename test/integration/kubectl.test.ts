import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import type { KubectlSettings } from '../../src-main/contract/views/tunnels.ts'
import { defaultDataDirectory } from '../../src-main/settings/directories.ts'
import { openSettings } from '../../src-main/settings/settings.ts'
import { noSecrets } from '../../src-main/connections/connection-secrets.ts'
import { testConnection } from '../../src-main/connections/test-connection.ts'
import { tunneledNetwork } from '../../src-main/connections/tunnels/client-tunnel.ts'
import { openTunnel } from '../../src-main/connections/tunnels/open-tunnel.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { hiddenCluster } from '../helpers/clusters/tunnels/hidden-cluster.ts'
import { isAlive } from '../helpers/clusters/tunnels/servers.ts'
import { scratchFolder } from '../helpers/system/scratch-folder.ts'

const fakeKubectl = fileURLToPath(new URL('../helpers/clusters/tunnels/kubectl.mjs', import.meta.url))
const staging: KubectlSettings = { kind: 'kubectl', context: 'staging', namespace: null }
const podOf = (id: number) => ({ host: `kafka-${id}.brokers.shop.svc.cluster.local`, port: 9092 })

beforeEach(({ skip }) => skip(process.platform === 'win32', 'the fake kubectl is a shell script'))

async function inKubernetes() {
  const cluster = await hiddenCluster({ advertises: id => `${podOf(id).host}:9092` })
  const folder = scratchFolder()
  const [first, second] = cluster.ports
  const behind = { 'shop/service/kafka:9092': first, 'shop/pod/kafka-1:9092': first, 'shop/pod/kafka-2:9092': second }
  writeFileSync(join(folder, 'cluster.json'), JSON.stringify(behind))
  // Like the wrappers of version managers, the script stays the parent of the real program.
  writeFileSync(join(folder, 'kubectl'), `#!/bin/sh\n"${process.execPath}" "${fakeKubectl}" "$@"\nexit $?\n`, { mode: 0o755 })
  const file = join(folder, 'starts.jsonl')
  const lines = () => (existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n') : [])
  const starts = () => lines().map(line => JSON.parse(line) as { pid: number; args: string[] })
  const environment = { PATH: folder, KUBECTL_FOLDER: folder, HOME: folder, XDG_DATA_HOME: folder }
  const open = (tunnel = staging, PATH = folder) => {
    const route = openTunnel({ mappings: [], tunnel }, noSecrets, { environment: { ...environment, PATH } })
    onTestFinished(route.close)
    return { route, network: tunneledNetwork(route.forClients) }
  }
  return { cluster, folder, environment, starts, open, living: () => starts().filter(({ pid }) => isAlive(pid)) }
}

it('starts one kubectl for each address, also for a new broker and after one has ended, and leaves none', async () => {
  const { cluster, starts, open, living } = await inKubernetes()
  const { route, network } = open()
  const client = createClient(
    { bootstrap: 'kafka.shop.svc:9092', clientId: 'test' },
    { ...steadyEnv({ write: () => {} }), network },
  )
  onTestFinished(() => client.close())
  await cluster.add()
  const { brokers } = await client.refresh([])
  await Promise.all([...brokers.values()].map(endpoint => client.versionsOf(metadata, { to: 'address', endpoint })))
  const reach = () => network.connect(podOf(2), { timeoutMs: 30_000 }).then(socket => socket.destroy() ?? 'reached', String)
  await Promise.all([reach(), reach()])
  expect(
    starts()
      .map(({ args }) => args.join(' '))
      .sort(),
  ).toEqual(
    ['pod/kafka-1', 'pod/kafka-2', 'service/kafka'].map(
      it => `port-forward --address=127.0.0.1 --context=staging --namespace=shop ${it} :9092`,
    ),
  )
  for (const { pid } of living()) process.kill(pid, 'SIGKILL')
  await expect.poll(living).toEqual([])
  await expect.poll(reach).toBe('reached')
  route.close()
  await expect.poll(living).toEqual([])
})

it('replaces a kubectl that is alive but fails every connection, and reports its error', async () => {
  const { folder, starts, open, living } = await inKubernetes()
  const { route } = open()
  const findFailure = async () =>
    (await testConnection([`${podOf(1).host}:9092`], new AbortController().signal, {}, route)).find(it => it.state === 'failed')
  writeFileSync(join(folder, 'stuck'), 'all')
  await expect.poll(findFailure).toMatchObject({ step: 'tunnel', detail: expect.stringContaining('error creating error stream') })
  await expect.poll(living).toEqual([])
  writeFileSync(join(folder, 'stuck'), String(starts().at(-1)?.pid))
  await expect.poll(findFailure).toBeUndefined()
})

it('keeps the context of its first successful forward when the current context changes', async () => {
  const { folder, starts, open } = await inKubernetes()
  const { network } = open({ ...staging, context: null })
  const reach = async (context: string, pod: number) => {
    writeFileSync(join(folder, 'context'), context)
    return await network.connect(podOf(pod), { timeoutMs: 30_000 }).then(socket => socket.destroy() ?? 'reached', String)
  }
  expect(await reach('mistaken', 7)).toMatch(/context "mistaken" does not exist/)
  expect([await reach('staging', 1), await reach('production', 2)]).toEqual(['reached', 'reached'])
  expect(starts().map(({ args }) => args[2])).toEqual(['mistaken', 'staging', 'staging'].map(it => `--context=${it}`))
})

it('says why kubectl does not forward, and passes odd names as values only', async () => {
  const { folder, starts, open } = await inKubernetes()
  const failure = (opened: ReturnType<typeof open>, host = podOf(1).host) =>
    opened.network.connect({ host, port: 9092 }, { timeoutMs: 30_000 }).then(() => 'reached', String)
  expect(await failure(open(staging, join(folder, 'empty')))).toMatch(/kubectl was not found/)
  expect(await failure(open(), podOf(7).host)).toMatch(/has ended: Error from server \(NotFound\): pods "kafka-7" not found$/)
  expect(await failure(open({ ...staging, context: '--help $HOME; x' }))).toMatch(/context "--help \$HOME; x" does not exist$/)
  for (const host of ['--help', '10.1.2.3']) expect(await failure(open(), host)).toMatch(/does not match a pod or service/)
  expect(starts()).toHaveLength(2)
})

it('runs a command with -c through the tunnel, and leaves no kubectl running when the command is killed', async () => {
  const { folder, environment: env, living } = await inKubernetes()
  const data = defaultDataDirectory({ platform: process.platform, home: folder, environment: env })
  mkdirSync(data, { recursive: true })
  const saved = {
    id: 'k',
    name: 'shop',
    bootstrap: ['kafka.shop.svc:9092'],
    readOnly: false,
    colour: null,
    security: null,
    registry: null,
  }
  openSettings(join(data, 'settings.json'), () => {}).changeProfiles(() => [
    { ...saved, route: { mappings: [], tunnel: staging } },
  ])
  const run = (...words: string[]) => {
    const program = join(projectFolder, 'out', 'main', 'kafka-commands.js')
    const child = spawn(process.execPath, [program, ...words, '-c', 'shop'], { env, stdio: ['ignore', 'ignore', 'inherit'] })
    onTestFinished(() => void child.kill('SIGKILL'))
    return child
  }
  expect(await once(run('topics', '--create', '--topic', 'orders'), 'exit')).toEqual([0, null])
  await expect.poll(living).toEqual([])
  const consumer = run('console-consumer', '--topic', 'orders', '--partition', '0')
  await expect.poll(() => living().length).toBe(2)
  consumer.kill('SIGKILL')
  await expect.poll(living).toEqual([])
})
