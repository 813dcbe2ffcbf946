import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { brokerConfig } from '../../broker-core/broker/config/broker-config.ts'
import { startBroker } from '../../broker-core/broker/cluster/broker.ts'
import { lockFile } from '../../broker-core/kafka/env/node/disk/disk-lock.ts'
import { directoryEndpoint } from '../../src-main/log-files/opened-directory.ts'
import { createDirectoryNetwork } from '../../src-main/log-files/directory-network.ts'
import { freePorts } from '../helpers/system/free-ports.ts'
import {
  currentState,
  observe,
  observeAt,
  unpackRecording,
  type Observed,
  type RecordedBy,
  type Recording,
} from '../helpers/data/recorded-directories.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const env = steadyEnv()
let recording: Recording | undefined
afterEach(() => recording?.remove())
const unpack = (by: RecordedBy): Recording => (recording = unpackRecording(by))

const cases = (['kafka', 'brokerbench'] as const).flatMap(by => (['clean', 'killed'] as const).map(how => ({ by, how })))

/** The names, times and bytes of all files below a folder. */
function fingerprint(root: string): string[] {
  return readdirSync(root, { recursive: true, withFileTypes: true })
    .map(entry => join(entry.parentPath, entry.name))
    .sort()
    .map(path => {
      const stat = statSync(path)
      const content = stat.isFile() ? createHash('sha256').update(readFileSync(path)).digest('hex') : 'directory'
      return `${path} ${stat.mtimeMs} ${content}`
    })
}

/** Reads it as `brokerbench open DIR` does. */
async function observeDirectory(path: string): Promise<Observed> {
  const network = createDirectoryNetwork(path, env)
  const bootstrap = `${directoryEndpoint.host}:${directoryEndpoint.port}`
  const client = createClient({ bootstrap, clientId: 'observer' }, { ...env, network })
  try {
    return await observe(client)
  } finally {
    await client.close()
  }
}

describe('a recorded directory, opened without a broker', () => {
  it.each(cases)(
    '$by, $how: has the same records, offsets by time and aborted ranges, and no byte changes',
    async ({ by, how }) => {
      const { [how]: path, observed } = unpack(by)
      const before = fingerprint(path)
      expect(await observeDirectory(path)).toEqual(observed)
      expect(fingerprint(path)).toEqual(before)
    },
  )

  it('can be read while a broker runs on it: its lock is neither checked nor taken', async () => {
    const { killed, observed } = unpack('brokerbench')
    const lock = lockFile(join(killed, '.lock'))
    expect(lock).toBeDefined()
    expect(await observeDirectory(killed)).toEqual(observed)
    expect(lockFile(join(killed, '.lock')), 'it is still held').toBeUndefined()
    lock?.release()
  })

  it('reports a damaged batch instead of showing its content, and shows the other partitions', async () => {
    const { clean, observed } = unpack('kafka')
    const path = join(clean, 'orders-0', `${'0'.repeat(20)}.log`)
    const bytes = readFileSync(path)
    bytes[200]! ^= 1
    writeFileSync(path, bytes)
    await expect(observeDirectory(clean)).rejects.toThrow(/^orders-0 is damaged at offset 0: wrong checksum/)
    writeFileSync(path, bytes.fill(0))
    truncateSync(path, 0)
    const rest = await observeDirectory(clean)
    expect(rest['orders-1']).toEqual(observed['orders-1'])
  })
})

describe('our broker on a recorded directory', () => {
  it.each(cases)('DISK-30, DISK-31, DISK-32: $by, $how: serves the same data', async ({ by, how }) => {
    const { [how]: path, observed } = unpack(by)
    const [port = 0, controllerPort = 0] = await freePorts(2)
    const properties = new Map([
      ['node.id', '1'],
      ['listeners', `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`],
      ['controller.quorum.voters', `1@127.0.0.1:${controllerPort}`],
      ['log.dirs', path],
      // The broker that is recorded as alive has to be fenced first.
      ['broker.session.timeout.ms', '1000'],
      ['broker.heartbeat.interval.ms', '200'],
    ])
    const broker = await startBroker(
      brokerConfig(properties, () => undefined),
      env,
    )
    try {
      await broker.ready
      // Compaction may start at once; it must keep the newest record of each key.
      expect(currentState(await observeAt(`127.0.0.1:${port}`))).toEqual(currentState(observed))
    } finally {
      await broker.stop()
    }
  })
})
