import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { startBroker } from '../../broker-core/broker/cluster/broker.ts'
import { brokerConfig, ConfigError } from '../../broker-core/broker/config/broker-config.ts'
import { playSignIns, recordedAnswers, type Answers } from '../helpers/checks/authentication/play.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

/** Recorded by test/interop/java/sign-in.test.ts. */
const ofKafka = JSON.parse(readFileSync(recordedAnswers, 'utf8')) as Answers

const ordinary = (user: string) => `User:${user}; CreateTopics: TOPIC_AUTHORIZATION_FAILED; DescribeDelegationToken: NONE`

/** The rows in which we differ from Kafka on purpose, under the words that begin their reason in docs/guides/security.md. */
const differences: Readonly<Record<string, Answers>> = {
  'A mistyped setting stops the start': {
    'TLS 1.3 mistyped': 'does not start',
    'ssl.client.auth mistyped': 'does not start',
    'the keys under the name of another listener': 'does not start',
  },
  'Keys alone switch on the check of signatures': {
    'every way to sign in / no_validator / signed': ordinary('alice'),
    'every way to sign in / no_validator / unsigned': 'refused',
    'every way to sign in / no_validator / unsigned admin': 'refused',
  },
  'Unsigned tokens are checked for issuer, audience and `nbf`': {
    'every way to sign in / unsigned / nbf ahead': 'refused',
    'the compose file of platformatic/kafka / apps / unsigned': 'refused',
    'the compose file of platformatic/kafka / apps / unsigned admin': 'refused',
  },
  'A broker starts without an expected issuer and audience': { 'keys without audience and issuer': 'starts' },
  'A broker starts while the keys cannot be loaded': { 'an identity provider that is away': 'starts' },
  'A listener needs no login module': { 'a listener without a login module': 'starts' },
  'SCRAM is more lenient': { 'every way to sign in / scram / SCRAM-SHA-256 jürgen': ordinary('jürgen') },
}

async function start(properties: Readonly<Record<string, string>>) {
  try {
    const config = brokerConfig(new Map(Object.entries(properties)), () => undefined)
    const broker = await startBroker(config, steadyEnv({ write: () => undefined }))
    await broker.ready
    return () => broker.kill()
  } catch (error) {
    if (error instanceof ConfigError) return undefined
    throw error
  }
}

it('SEC-05, SEC-06, SEC-08, SEC-09: the same settings start, and let in the same clients under the same names, as in Apache Kafka', async () => {
  const ours = await playSignIns(start)
  const rows = [...new Set([...Object.keys(ofKafka), ...Object.keys(ours)])]
  const differing = rows.filter(row => ours[row] !== ofKafka[row]).map(row => [row, ours[row]])
  expect(Object.fromEntries(differing)).toStrictEqual(Object.assign({}, ...Object.values(differences)))
})

it('the manual has the reason for each difference, and for no other', () => {
  const manual = readFileSync(join(import.meta.dirname, '../../docs/guides/security.md'), 'utf8')
  const section = manual.split(/^#+ /m).find(text => text.startsWith('Where authentication differs from Kafka')) ?? ''
  const reasons = [...section.matchAll(/^\| \*\*(.+?)\*\*/gm)].map(([, words]) => words)
  expect(reasons).toEqual(Object.keys(differences))
  const differing = Object.values(differences).flatMap(Object.keys)
  expect(section.match(/\d+(?= combinations| differ)/g)?.map(Number)).toEqual([Object.keys(ofKafka).length, differing.length])
})
