// Runs Kafka's own tests of streams groups, from their published jars, against our brokers. `kafka-tests` replaces their cluster.
import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, it } from 'vitest'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import { fetchJars, jarFolder } from '../../helpers/clients/kafka-jars.mjs'

/** The tests that are known to fail, each with a part of its failure or a pattern for it, so that it cannot hide another one. */
const knownDifferences: Readonly<Record<string, string | RegExp>> = {
  // Our messages are worded differently.
  testStreamsGroupHeartbeatIsInaccessibleWhenDisabledByStaticGroupCoordinatorProtocolConfig:
    "35, errorMessage='group.coordinator",
  testStreamsGroupHeartbeatIsInaccessibleWhenDisabledByFeatureConfig: "35, errorMessage='The feature streams.version",
  testStreamsGroupHeartbeatIsInaccessibleWhenOffsetTopicNotExist: "16, errorMessage='This is not the correct",
  testStreamsGroupHeartbeatIsAccessibleWhenNewGroupCoordinatorIsEnabledTopicNotExistFirst: "1, statusDetail='Missing source",
  testEmptyStreamsGroupId: "42, errorMessage='groupId must not be empty",
  testInvalidMemberEpoch: "110, errorMessage='The member epoch 999",
  testMemberJoiningAndExpiring: 'Member should have been expired',
  testStreamsGroupTopologyDescriptionUpdateValidationErrors: 'but was: <groupId must not be empty',
  testDescribeNonExistingStreamsGroup: 'does not exist or is not a streams group',
  shouldThrowAnExceptionWhenNumberOfPartitionsOfRepartitionOperationDoNotMatchSourceTopicWhenJoining: 'but was: <false>',
  // Our brokers cannot load a Java class.
  testAlterStreamsAssignorNameGroupConfigWithCustomAssignor: 'CustomStreamsTaskAssignor',
  testDescribeStreamsAssignorNameGroupConfigFallsBackToAssignorName: 'CustomStreamsTaskAssignor',
  // They request topology descriptions without a plug-in.
  testFencedMemberCanRejoinWithEpochZero: 'topologyDescriptionRequired=true',
  // They promote a standby one heartbeat earlier than Kafka 4.3, so the new active task races with the end of the test. It may have opened
  // one more store by then, or even restored its changelog partition, which has 4,995 or 5,005 records.
  shouldRecycleStateFromStandbyTaskPromotedToActiveTaskAndNotRestore:
    /Expected: <4> but: was <5>|Expected: <0L> but: was <(4995|5005)L>/,
}

const listJars = (version: string, names: string): string[] =>
  names.split(' ').map(name => `org.apache.kafka:${name.replace(/:|$/, `:${version}:`)}`)

const testJars = [
  'org.junit.platform:junit-platform-console-standalone:1.13.4:',
  'org.hamcrest:hamcrest:3.0:',
  ...listJars('4.4.0', 'kafka_2.13:test kafka-tools:test kafka-test-common-runtime kafka-test-common-internal-api'),
  ...listJars('4.4.0', 'kafka-clients:test-fixtures kafka-server-common:test-fixtures kafka-server:test-fixtures'),
  ...listJars('4.4.0', 'kafka-streams:test-fixtures'),
]

/** Kafka 4.4.0 has not published its Streams integration tests. They need the clients of their own release. */
const integrationJars = [
  ...listJars('4.3.1', 'kafka-streams-integration-tests:test kafka-streams kafka-streams:test kafka-streams-test-utils'),
  ...listJars('4.3.1', 'kafka-clients kafka-clients:test kafka-server-common kafka-server-common:test'),
]

const requestTest = (name: string) => `kafka.server.StreamsGroup${name}RequestTest`
const toolTest = (name: string) => `org.apache.kafka.tools.streams.${name}Test`
const integrationTest = (name: string) => `org.apache.kafka.streams.integration.${name}IntegrationTest`

const suites = [
  { name: 'requests', count: 24, classes: ['Heartbeat', 'Describe', 'TopologyDescription'].map(requestTest) },
  {
    name: 'tools',
    count: 36,
    classes: [
      'DescribeStreamsGroup',
      'ListStreamsGroup',
      'DeleteStreamsGroup',
      'ResetStreamsGroupOffset',
      'DeleteStreamsGroupOffset',
    ].map(toolTest),
  },
  {
    name: 'topologies',
    count: 36,
    classes: [
      'InternalTopic',
      'KStreamRepartition',
      'HandlingSourceTopicDeletion',
      'StandbyTaskCreation',
      'RebalanceProtocolMigration',
      'IQv2EndpointToPartitions',
    ].map(integrationTest),
  },
  { name: 'state', count: 29, classes: ['Restore', 'Eos', 'SmokeTestDriver'].map(integrationTest) },
]

const run = promisify(execFile)
let folder: string
let classPath: string
let integrationClassPath: string

/** Fetches GROUP:ARTIFACT:VERSION:CLASSIFIER without their dependencies. */
function fetchOnly(jars: readonly string[], name: string): Promise<string> {
  const dependencies = jars.map(jar => {
    const [group, artifact, version, classifier] = jar.split(':')
    return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version>
      <classifier>${classifier}</classifier>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>`
  })
  const pom = `<project><modelVersion>4.0.0</modelVersion><groupId>brokerbench</groupId><artifactId>${name}</artifactId>
    <version>1</version><dependencies>${dependencies.join('')}</dependencies></project>`
  writeFileSync(join(folder, 'pom.xml'), pom)
  return fetchJars(join(folder, 'pom.xml'), name)
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-kafka-tests-'))
  const classes = join(folder, 'classes')
  const jars = [join(jarFolder('4.4.0'), '*'), await fetchOnly(testJars, 'kafka-tests')].join(delimiter)
  classPath = [classes, jars].join(delimiter)
  integrationClassPath = [classes, await fetchOnly(integrationJars, 'kafka-integration-tests'), jars].join(delimiter)
  const sources = join(import.meta.dirname, 'kafka-tests')
  await run('javac', ['-proc:none', '-d', classes, '-cp', jars, ...readdirSync(sources).map(name => join(sources, name))])
  const services = join(classes, 'META-INF', 'services')
  mkdirSync(services, { recursive: true })
  writeFileSync(join(services, 'org.junit.jupiter.api.extension.Extension'), 'RunKafkaTests')
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

// Concurrently, because they mostly wait for heartbeats.
it.concurrent.for(suites)(
  "Kafka's tests of streams groups: $name",
  { timeout: 1_800_000 },
  async ({ classes, count }, { expect, signal }) => {
    const javaArguments = [
      ...'-Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1'.split(' '),
      `-Dlog4j2.configurationFile=${join(projectFolder, 'test', 'peers', 'kafka', 'log4j2.properties')}`,
      `-Djava.io.tmpdir=${folder}`,
      `-Dnode=${process.execPath}`,
      `-Dbroker=${join(projectFolder, 'out', 'main', 'broker.js')}`,
      '-cp',
      classes[0]?.endsWith('IntegrationTest') ? integrationClassPath : classPath,
      'RunKafkaTests',
      ...classes.map(name => `class:${name}`),
    ]
    const { stdout } = await run('java', javaArguments, { signal, maxBuffer: 256 * 1024 * 1024 })
    const results = stdout.trim().split('\n')
    const isExpected = (result: string): boolean => {
      const difference = knownDifferences[/\.(\w+)\t/.exec(result)?.[1] ?? '']
      if (result.startsWith('SUCCESSFUL')) return true
      return difference instanceof RegExp ? difference.test(result) : difference !== undefined && result.includes(difference)
    }
    expect(results.filter(result => !isExpected(result))).toEqual([])
    expect(results).toHaveLength(count)
  },
)
