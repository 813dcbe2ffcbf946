import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { deleteGroups, listGroups } from '../../../broker-core/client/admin/groups.ts'
import { listReassignments } from '../../../broker-core/client/admin/reassignments.ts'
import { connectCluster } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { type ConsumingProgram, startConsuming } from '../../helpers/clients/consuming-program.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { eventually } from '../../helpers/waiting/eventually.ts'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import { unpackRecording } from '../../helpers/data/recorded-directories.ts'
import { type CommandLine, unescaped } from './command-lines.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'

/** A cluster of three brokers, a folder for files, and the actions between commands. */
export interface Scene {
  /** Carries out an `@…` line. */
  act(line: CommandLine): Promise<void>
  /** Resolves when all brokers know of every change so far. A command may ask any of them. */
  caughtUp(): Promise<void>
  /** `--bootstrap-server` with the address. */
  readonly server: readonly string[]
  /** The arguments of a line, with actual addresses and paths. */
  argumentsOf(line: CommandLine): readonly string[]
  /** Replaces everything that differs between clusters. */
  masked(text: string): string
  close(): Promise<void>
}

/** Few partitions of internal topics, because creating them would take most of the time. */
const properties = {
  'log.cleaner.threads': '1',
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
}

export async function openScene(): Promise<Scene> {
  const cluster = await startCluster({ properties })
  const addresses = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`)
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-commands-'))
  const client = await connectCluster({ bootstrap: addresses.join(), clientId: 'scene' }, steadyEnv())
  const recorded = unpackRecording('kafka')
  const members = new Map<string, ConsumingProgram>()
  const actions: Readonly<Record<string, (...words: string[]) => Promise<void>>> = {
    async '@file'(name = '', content = '') {
      writeFileSync(join(folder, name), unescaped(content))
    },
    async '@join'(group = '', topic = '') {
      members.set(group, await joined(client, group, topic))
    },
    async '@leave'(group = '') {
      await members.get(group)?.leave()
    },
    async '@moved'() {
      await eventually(
        async () => ((await listReassignments(client)).length === 0 ? true : undefined),
        'no reassignment is under way',
      )
    },
    async '@forget'(name = '') {
      const { groups } = await listGroups(client)
      await deleteGroups(
        client,
        groups.map(it => it.groupId).filter(it => it.startsWith(name)),
      )
    },
    async '@transact'(id = '', topic = '') {
      const producer = await new KafkaProducer({ 'transactional.id': id }, client)
      await producer.beginTransaction()
      await producer.send({ topic, partition: 0, key: null, value: Buffer.from('undecided') })
      await producer.flush()
    },
  }
  const server = ['--bootstrap-server', addresses[0] ?? '']
  return {
    server,
    caughtUp: cluster.caughtUp,
    async act({ words: [name = '', ...words] }) {
      const action = actions[name]
      if (action === undefined) throw new Error(`no action ${name}`)
      await action(...words)
    },
    argumentsOf: line =>
      line.words.flatMap(word =>
        word === '{server}' ? server : [word.replace('{dir}', folder).replaceAll('{recorded}', recorded.clean)],
      ),
    masked: text => maskOf(addresses, [folder, cluster.dataFolder, recorded.clean])(text),
    async close() {
      for (const member of members.values()) await member.leave()
      await client.close()
      await cluster.close()
      recorded.remove()
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

async function joined(client: KafkaClient, groupId: string, topic: string): Promise<ConsumingProgram> {
  const member = startConsuming(client, { 'group.id': groupId, 'auto.offset.reset': 'earliest' }, [topic])
  const isDone = () => (member.status().positions.reduce((sum, it) => sum + it.offset, 0) === 8 ? true : undefined)
  await eventually(isDone, `${groupId} has read ${topic}`)
  await member.consumer.commitSync()
  return member
}

/** Replaces addresses, folders, ids and times, and in tables the spaces that depend on their length. */
function maskOf(addresses: readonly string[], folders: readonly string[]): (text: string) => string {
  const replacements: (readonly [RegExp | string, string])[] = [
    // The coordinator of a group is random.
    ...addresses.map((address, index) => [`${address}  (${index + 1})`, '{coordinator}'] as const),
    ...addresses.map((address, index) => [address, `{broker ${index + 1}}`] as const),
    // The digits of a port can also occur inside a checksum.
    ...addresses.map(
      (address, index) => [new RegExp(`(?<!\\d)${address.split(':')[1]}(?!\\d)`, 'g'), `{port ${index + 1}}`] as const,
    ),
    ...folders.map(folder => [folder, '{folder}'] as const),
    [/\b[\w-]+-[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g, '{member}'],
    [/(?<=(?:TopicId|Cluster ID|ClusterId|directoryId"|created with)[: "]+)[\w-]{22}/g, '{id}'],
    [/(?<=^\d+\s+)[\w-]{22}(?=\s)/gm, '{id}'],
    [/\b1[6-9]\d{11}\b/g, '{time}'],
  ]
  return text => replacements.reduce((masked, [from, to]) => masked.replaceAll(from, to), text)
}
