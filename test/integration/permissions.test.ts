import { readFileSync, writeFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { Listeners } from '../helpers/checks/permissions/callers.ts'
import {
  type Answers,
  playEverything,
  playIpv6Hosts,
  playShareGroups,
  playWithoutCreation,
} from '../helpers/checks/permissions/play.ts'
import { type NodeSetting, startSecuredKafka, startSecuredNode } from '../helpers/checks/permissions/secured-node.ts'

/** The answers of Apache Kafka 4.4.0 are recorded with `KAFKA_VERSION=4.4.0 RECORD_PERMISSIONS=1 npx vitest run --project integration permissions.test`. */
const isRecording = process.env['RECORD_PERMISSIONS'] !== undefined

/** One response to a request, and the users who got it. */
type Recorded = readonly [request: string, users: readonly string[], answer: unknown]

function recordingOf(answers: Answers): string {
  const lines = Object.entries(answers).flatMap(([request, byUser]) => {
    const usersOf = new Map<string, string[]>()
    for (const [user, answer] of Object.entries(byUser))
      usersOf.set(JSON.stringify(answer), [...(usersOf.get(JSON.stringify(answer)) ?? []), user])
    return [...usersOf].map(([answer, users]) => `[${JSON.stringify(request)},${JSON.stringify(users)},${answer}]`)
  })
  return `[\n${lines.join(',\n')}\n]\n`
}

/** Runs the table against one of our nodes, and returns the rows in which Kafka responded differently. */
async function differences(name: string, setting: NodeSetting, play: (listeners: Listeners) => Promise<Answers>) {
  const file = join(import.meta.dirname, '../fixtures/permissions', `${name}.json`)
  if (isRecording) writeFileSync(file, recordingOf(await play(await startSecuredKafka(setting))))
  const recorded = JSON.parse(readFileSync(file, 'utf8')) as readonly Recorded[]
  const answers = await play(await startSecuredNode(setting))
  expect(Object.keys(answers).sort()).toEqual([...new Set(recorded.map(([request]) => request))].sort())
  return recorded.flatMap(([request, users, answer]) =>
    users
      .map(user => ({ request, user, kafka: JSON.stringify(answer), ours: JSON.stringify(answers[request]?.[user]) }))
      .filter(({ kafka, ours }) => kafka !== ours),
  )
}

it('SEC-10, SEC-11, SEC-12, SEC-13, SEC-14, SEC-15, CG-10: broker and controller answer each user as Apache Kafka does', async () => {
  // Kafka's controller lists these two APIs as served, but fails on them. Ours answers them with the checks of a broker.
  const failsInKafka = /^controller: Describe(DelegationToken|UserScramCredentials)/
  const found = await differences('everything', {}, playEverything)
  expect(found.filter(({ request }) => !failsInKafka.test(request))).toEqual([])
  expect(found).toHaveLength(48)
})

it('SEC-13: so does a node without topic auto-creation or controller authentication', async () => {
  const properties = {
    'auto.create.topics.enable': 'false',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  }
  expect(await differences('without-creation', { properties }, playWithoutCreation)).toEqual([])
})

it('SEC-13: so do the requests about the members and offsets of a share group', async () => {
  const properties = { 'share.coordinator.state.topic.num.partitions': '1' }
  // Here each initialization of partitions takes an epoch.
  const withoutEpochs = (answer: string) => answer.replaceAll(/Epoch":\d+/g, '')
  const found = await differences('share-groups', { properties }, playShareGroups)
  const others = found.filter(({ kafka, ours }) => withoutEpochs(kafka) !== withoutEpochs(ours))
  // Kafka reveals the id of a topic that it denies access to.
  expect(others.map(({ request, user }) => [request, user])).toEqual([['broker: AlterShareGroupOffsets', 'reader']])
})

it('SEC-10: IPv6 hosts are compared as Apache Kafka does, except that a DENY also applies in the short form', async context => {
  const hasIpv6 = Object.values(networkInterfaces()).some(all => all?.some(({ address }) => address === '::1'))
  if (!hasIpv6) context.skip('this machine has no IPv6')
  const setting = { isOnIpv6: true, properties: { 'allow.everyone.if.no.acl.found': 'True' } }
  const found = await differences('ipv6-hosts', setting, playIpv6Hosts)
  expect(found.map(({ request }) => request)).toEqual([
    'broker: Metadata of deny-short',
    'broker: CreatePartitions of deny-short',
  ])
})
