import { execFileSync, spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { featureRecords } from '../../broker-core/broker/controller/feature-levels.ts'
import { encodeMetadataRecords } from '../../broker-core/broker/controller/metadata-record-codec.ts'
import { openRaftLog } from '../../broker-core/broker/metadata-log/raft-log.ts'
import { storedLevels } from '../../broker-core/broker/metadata-log/stored-levels.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { errorName } from '../../broker-core/kafka/model/kafka-errors.ts'
import { updateFeatures } from '../../broker-core/kafka/protocol/messages/57-update-features.ts'
import { brokersInThreads, brokerThreadEntry } from '../../src-main/local-cluster/brokers/broker-thread.ts'
import { newDataFolder, projectFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

const env = nodeEnv({ logger: { write() {} } })
const built = join(projectFolder, 'out', 'main')

function emptyFolder(): string {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  return folder
}

/** A cluster of one broker that release f8258ef0 wrote, without its security. */
function releasedCluster(): string {
  const folder = emptyFolder()
  execFileSync('tar', ['-xzf', join(projectFolder, 'test/fixtures/log-directories/secured-by-f8258ef0.tar.gz'), '-C', folder])
  rmSync(join(folder, 'open', 'security'), { recursive: true })
  return join(folder, 'open')
}

/** Does what another controller would have done. */
function appendLevel(folder: string, name: string, level: number): void {
  const log = openRaftLog({ ...env, codecs: env, directory: join(folder, 'broker-1', '__cluster_metadata-0') })
  log.appendValues(encodeMetadataRecords(featureRecords(new Map([[name, level]])), 30), log.lastEpoch)
  log.close()
}

const formatOf = (folder: string): number => JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8')).version
const levelOf = (folder: string, feature: string) => storedLevels(join(folder, 'broker-1'), env).get(feature)

async function opened(folder: string): Promise<LocalWorkbench> {
  const bench = await openLocalWorkbench(folder, { brokers: 1, port: 0 }, brokersInThreads(join(built, brokerThreadEntry)).run)
  onTestFinished(() => bench.close())
  return bench
}

async function upgrade({ host }: LocalWorkbench, feature: string, maxVersionLevel: number, validateOnly = false) {
  const client = createClient({ bootstrap: host.bootstrap, clientId: 'upgrader' }, env)
  onTestFinished(() => client.close())
  const featureUpdates = [{ feature, maxVersionLevel, upgradeType: 1, allowDowngrade: false }]
  const reply = await client.send(updateFeatures, { timeoutMs: 30_000, featureUpdates, validateOnly }, { to: 'controller' })
  return errorName(reply.errorCode)
}

describe('the format of a data directory', () => {
  it('is raised to 2 when it is opened, which changes neither its security nor its feature levels', async () => {
    const folder = releasedCluster()
    expect(formatOf(folder)).toBe(1)
    const bench = await opened(folder)
    await bench.host.start()
    expect([formatOf(folder), bench.host.shape.security]).toEqual([2, undefined])
    expect(await upgrade(bench, 'share.version', 2, true)).toBe('NONE')
    expect(await upgrade(bench, 'share.version', 3)).toBe('INVALID_UPDATE_VERSION')
    expect([levelOf(folder, 'metadata.version'), levelOf(folder, 'share.version')]).toEqual([30, 1])
    expect(await upgrade(bench, 'share.version', 2)).toBe('NONE')
    expect(levelOf(folder, 'share.version')).toBe(2)
  })

  it('is 2 for a new cluster, which is not secured by that', async () => {
    const folder = emptyFolder()
    await (await opened(folder)).close()
    expect([formatOf(folder), (await opened(folder)).host.shape.security]).toEqual([2, undefined])
  })

  it('is 2 after a reset', async () => {
    const folder = releasedCluster()
    await (await opened(folder)).host.reset()
    expect([formatOf(folder), levelOf(folder, 'metadata.version')]).toEqual([2, 33])
  })
})

describe('META-12: a directory of a newer Kafka', () => {
  const filesOf = (folder: string) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map(name => [name, statSync(join(folder, name)).mtimeMs])
  const properties = (folder: string) => [
    'node.id=1',
    'process.roles=broker,controller',
    'listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'controller.listener.names=CONTROLLER',
    'controller.quorum.voters=1@127.0.0.1:0',
    `log.dirs=${join(folder, 'broker-1')}`,
  ]
  function propertiesFile(folder: string): string {
    const file = join(emptyFolder(), 'server.properties')
    writeFileSync(file, properties(folder).join('\n'))
    return file
  }

  it.each<[string, (folder: string) => string[]]>([
    ['broker', folder => ['--config', propertiesFile(folder)]],
    ['serve', folder => ['--data', folder, '--port', '0', '--no-ui']],
    ['open', folder => [folder, '--data', emptyFolder(), '--ui-port', '0']],
  ])('is refused by `%s` in one sentence, and no file changes', (command, argumentsFor) => {
    const folder = releasedCluster()
    appendLevel(folder, 'metadata.version', 34)
    const before = filesOf(folder)
    const run = [join(built, `${command}.js`), ...argumentsFor(folder)]
    const { status, stderr } = spawnSync(process.execPath, run, { encoding: 'utf8', timeout: 25_000 })
    const sentence =
      'has metadata.version 34, but this version of Brokerbench supports it only up to 33 (4.4-IV2): update Brokerbench'
    expect([status, stderr]).toEqual([1, `brokerbench: ${join(folder, 'broker-1')} ${sentence}\n`])
    expect(filesOf(folder)).toEqual(before)
  })

  it('is served once the level has been lowered again', async () => {
    const folder = releasedCluster()
    appendLevel(folder, 'share.version', 3)
    appendLevel(folder, 'share.version', 1)
    const { host } = await opened(folder)
    await host.start()
    expect(host.view.value.state).toBe('running')
  })
})
