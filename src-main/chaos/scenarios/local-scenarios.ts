// Offers, plans and runs scenarios on the local cluster, for the Scenarios page.
// A *scenario* is a YAML file with topics, input records (*feeds*), faults and expectations. The *shop* is the built-in sample application.
// A plan has an *obstacle* if the run cannot start, such as a stopped broker. It has *doubts* if the run can start but its faults may have
// too little effect, for example because a topic already exists with other replicas.
import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import { listTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { normalizeValue } from '../../../broker-core/kafka/model/config-value.ts'
import { topicConfig } from '../../../broker-core/kafka/model/topic-configs.ts'
import type { Handlers } from '../../base/calls/handlers.ts'
import { badInput, notFound, refused } from '../../base/failures.ts'
import type { Watched } from '../../base/scheduling/watch.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import type { Finding } from '../../contract/views/findings.ts'
import type { ScenarioRunView, ShippedScenarioView } from '../../contract/views/scenarios.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { nodeProperties } from '../../local-cluster/cluster-shape.ts'
import { readScenario } from './read-scenario.ts'
import { markdownOf, reportedFinding } from './report.ts'
import { ScenarioRun } from './scenario-run.ts'
import { listExpectedGroups, type Scenario, formatFullList, type ScenarioTopic, describeExpectation } from './scenario.ts'
import { shippedScenarios } from './shipped.ts'
import { planFaults } from './timeline.ts'
import { durationText } from '../../shared/text/amounts.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { SampleShopView } from '../../contract/views/cluster.ts'

export type Shop = Pick<SampleShopView, 'state' | 'ordersPerSecond' | 'topics' | 'groups' | 'isReading'>

/** Only offered in the UI, since the CLI has no sample shop. */
const shopScenarioName = 'broker-disappears'

/** With fewer orders, partitions pause without a fault. With more, a run has too many records to compare. */
const ordersPerSecondMin = 10
const ordersPerSecondMax = 500

/** Why the shop cannot be evaluated in its current state. */
export function findShopObstacle({ state, isReading, ordersPerSecond }: Shop): string | undefined {
  if (state !== 'running') return 'This scenario is about the sample shop. Start it on the Overview.'
  if (!isReading) return 'The consumers of the sample shop have left their groups. Resume them first.'
  if (ordersPerSecond >= ordersPerSecondMin && ordersPerSecond <= ordersPerSecondMax) return undefined
  return `This scenario needs ${ordersPerSecondMin} to ${ordersPerSecondMax} orders a second. Change the rate of the sample shop on the Overview.`
}

/**
 * Builds the shop's scenario, with the shop's names in this cluster and limits that suit its rate. It assumes Kafka's default broker properties.
 */
export function createShopScenario({ topics, groups, ordersPerSecond }: Shop): string {
  // The shop prefixes a name that is already taken.
  const findShopName = (names: readonly string[], name: string) => names.find(it => it.replace(/^(shop-)+/, '') === name) ?? name
  const judgedTopics = ['orders', 'payments', 'shipments'].map(name => findShopName(topics, name))
  // A group has caught up when its lag is below ten seconds' worth of orders.
  const lagLimit = Math.ceil(10 * ordersPerSecond)
  const catchUpLines = ['billing', 'shipping-mail', 'dashboards']
    .map(name => findShopName(groups, name))
    .map(group => `  - { group: ${group}, under: ${lagLimit}, within: 20s }`)
  return `title: A broker disappears
about: >
  Broker 2 is killed while the sample shop runs, and starts again after 20 s. Parts of the shop are not evaluated:
  its click tracker is buggy on purpose, its profiles are compacted, and fulfilment falls behind by itself.
brokers: 3
topics:
${judgedTopics.map(topic => `  ${topic}:`).join('\n')}
faults:
  - { at: 5s, broker: 2, kill: true, for: 20s }
length: 40s
expect:
  - { never: lost, topic: [${judgedTopics.join(', ')}] }
  - { writable: [${judgedTopics.join(', ')}], within: 20s }
${catchUpLines.join('\n')}
`
}

/** The current state of the properties and topics that a scenario names. */
export interface ScenarioClusterState {
  readonly properties: ReadonlyMap<string, string>
  readonly topics: ReadonlyMap<string, ExistingTopic>
}

interface ExistingTopic {
  /** The replicas of each partition. */
  readonly replicas: readonly (readonly number[])[]
  readonly configs: ReadonlyMap<string, string | null>
}

/** The shop uses the same names as the shipped scenarios, but is a different application. */
export function findShopNameClash({ topics, expectations }: Scenario, shop: Shop): string | undefined {
  const clashingNames = [
    ...topics.map(it => it.name).filter(name => shop.topics.includes(name)),
    ...listExpectedGroups({ expectations }).filter(group => shop.groups.includes(group)),
  ]
  if (clashingNames.length === 0) return undefined
  return `This scenario is about an application of your own, but the sample shop has ${formatFullList(clashingNames)}. Stop and delete the shop first, or choose "A broker disappears".`
}

/** Why the faults may have less effect on this cluster than intended. Such a run can fail, but cannot pass. */
export function listDoubts({ properties, topics }: Scenario, clusterState: ScenarioClusterState): string[] {
  const doubts: string[] = []
  const differingProperties = Object.entries(properties).filter(([name, value]) => clusterState.properties.get(name) !== value)
  if (differingProperties.length > 0)
    doubts.push(
      `The brokers may not react in time without the server properties ${formatFullList(differingProperties.map(formatSetting))}.`,
    )
  for (const topic of topics) {
    const missingSettings = listMissingSettings(clusterState.topics.get(topic.name), topic)
    if (missingSettings.length > 0)
      doubts.push(`The faults may miss ${topic.name}, which exists without ${formatFullList(missingSettings)}.`)
  }
  return doubts
}

const formatSetting = ([name, value]: readonly [string, string]): string => `${name}=${value}`

/** Lists the replicas and configs that the scenario declares for a topic, but that the existing topic doesn't have. */
function listMissingSettings(existingTopic: ExistingTopic | undefined, { replicas, configs }: ScenarioTopic): string[] {
  if (existingTopic === undefined) return []
  const hasOtherReplicas = typeof replicas !== 'number' && existingTopic.replicas.some(ids => ids.join() !== replicas.join())
  const differingConfigs = Object.entries(configs).filter(
    ([name, value]) => existingTopic.configs.get(name) !== normalizeConfigValue(name, value),
  )
  const settings = differingConfigs.map(formatSetting)
  return hasOtherReplicas ? [`the replicas [${replicas.join(', ')}]`, ...settings] : settings
}

/** The form in which a broker reports this value of a topic config. */
function normalizeConfigValue(name: string, value: string): string {
  const definition = topicConfig(name)
  return definition === undefined || definition.isHidden === true ? value : normalizeValue(definition, value)
}

const noBaselineNote =
  'Here every input record needs an output with the same key. To test a filter, an aggregator or a database sink, run "brokerbench scenario" in a terminal.'

/** What a run needs, and what it leaves in the cluster. */
export function describeSteps(
  { topics, feeds, expectations, lengthMs, hasBaseline }: Scenario,
  clusterState: ScenarioClusterState,
): string[] {
  const topicsToCreate = topics.map(it => it.name).filter(name => !clusterState.topics.has(name))
  const groups = listExpectedGroups({ expectations })
  const produceSteps = [...new Set(feeds.map(it => it.topic))].map(topic => {
    const topicFeeds = feeds.filter(it => it.topic === topic)
    // A feed has either a rate, or a single poison record.
    const count = topicFeeds.reduce((sum, it) => sum + ('rate' in it ? Math.ceil((it.rate * it.forMs) / 1_000) : 1), 0)
    const poisonRemark = topicFeeds.some(it => 'poison' in it) ? ', with poison,' : ''
    const existingTopicRemark = clusterState.topics.has(topic) ? ', which already exists, so its consumers will get them' : ''
    return `It produces at least ${plural(count, 'record')}${poisonRemark} to ${topic}${existingTopicRemark}. They stay there.`
  })
  return [
    `It takes at least ${durationText(lengthMs)}, and your applications must be running.`,
    ...(groups.length === 0 ? [] : [`It evaluates the group${groups.length === 1 ? '' : 's'} ${formatFullList(groups)}.`]),
    ...(topicsToCreate.length === 0 ? [] : [`It creates ${formatFullList(topicsToCreate)}.`]),
    ...(produceSteps.length === 0 ? ['It produces no records.'] : produceSteps),
    ...(hasBaseline ? [noBaselineNote] : []),
  ]
}

export interface LocalScenarios {
  readonly handlers: Pick<Handlers, Exclude<Extract<keyof Handlers, `scenarios.${string}`>, 'scenarios.watch'>>
  close(): Promise<void>
}

export interface ScenarioParts {
  readonly host: ClusterHost | undefined
  readonly version: string
  readonly client: () => KafkaClient
  readonly shop: () => Shop
  readonly registry: () => HttpAddress | undefined
  findings(): Promise<readonly Finding[]>
}

type ScenarioRequest = { readonly name: string } | { readonly text: string }

const publishEveryMs = 500
const firstBrokerId = 1
const doubtfulPassNote = 'No failure was found, but this cluster lacks settings that the faults need.'

function toShippedView([name, text]: readonly [string, string]): ShippedScenarioView {
  const { title, about, guarantee, catches } = parseScenario(text)
  return { name, title, about, guarantee, catches, text }
}

export const shippedViews = (): ShippedScenarioView[] => [...shippedScenarios].map(toShippedView)

function listOfferedScenarios(shop: Shop): ShippedScenarioView[] {
  const shopScenario = toShippedView([shopScenarioName, createShopScenario(shop)])
  return shop.state === 'running' ? [shopScenario, ...shippedViews()] : [...shippedViews(), shopScenario]
}

/** Runs scenarios on the local cluster, one at a time, and publishes the state of the run in `view`. */
export function localScenarios(parts: ScenarioParts, view: Watched<ScenarioRunView | null>): LocalScenarios {
  let activeRun: { readonly run: ScenarioRun; readonly finalViewPublished: Promise<void> } | undefined
  parts.host?.onReplaced(({ summary }) => activeRun?.run.stop(summary))
  const close = async () => {
    activeRun?.run.stop('it was stopped')
    await activeRun?.finalViewPublished
  }
  async function start(request: ScenarioRequest): Promise<void> {
    const { name, scenario, brokers, plan } = await planRun(request, parts)
    if (activeRun !== undefined) throw refused('A scenario is already running.', 'Stop it first.')
    if (plan.obstacle !== null) throw refused(plan.obstacle)
    const doubt = plan.doubts.length === 0 ? undefined : doubtfulPassNote
    const run = new ScenarioRun({ name, scenario, brokers, doubt, registry: parts.registry() })
    run.notes.push(...plan.doubts)
    const timer = setInterval(() => {
      if (run.view().phase !== 'ended') view.set(run.view())
    }, publishEveryMs)
    view.set(run.view())
    const finalViewPublished = awaitFinalView(run, scenario, parts).then(finalView => {
      clearInterval(timer)
      activeRun = undefined
      view.set(finalView)
    })
    activeRun = { run, finalViewPublished }
  }
  return {
    close,
    handlers: {
      'scenarios.list': async () => listOfferedScenarios(parts.shop()),
      'scenarios.check': async ({ text }) => readScenario(text).problems,
      'scenarios.plan': async request => (await planRun(request, parts)).plan,
      'scenarios.run': request => start(request).then(() => null),
      'scenarios.stop': () => close().then(() => null),
    },
  }
}

function parseScenario(text: string): Scenario {
  const { scenario, problems } = readScenario(text)
  if (scenario !== undefined) return scenario
  throw badInput(problems.map(({ line, message }) => `Line ${line}: ${message}`).join(' '))
}

function findClusterObstacle(host: ClusterHost, { brokers, faults }: Scenario): string | undefined {
  if (faults.some(it => it.application !== undefined))
    return 'This scenario has to start your application itself. Run it in a terminal with "brokerbench scenario".'
  const localBrokers = host.view.value.brokers
  const stoppedBroker = localBrokers.find(it => it.state !== 'running')
  if (stoppedBroker !== undefined) return `Broker ${stoppedBroker.brokerId} is not running. Start all brokers first.`
  if (localBrokers.length < brokers)
    return `This scenario needs ${brokers} brokers, and the local cluster has ${localBrokers.length}. Add brokers, or change "brokers" in its text.`
  return host.faults.list().some(it => it.ended === null) ? 'Other faults are active. End them first.' : undefined
}

async function describeExistingTopics(client: KafkaClient, { topics }: Scenario): Promise<ScenarioClusterState['topics']> {
  const scenarioTopics = (await listTopics(client)).filter(({ name }) => topics.some(it => it.name === name))
  const topicEntries = scenarioTopics.map(async ({ name, partitions }) => {
    const configs = new Map((await describeTopicConfigs(client, name)).map(it => [it.name, it.value]))
    return [name, { replicas: partitions.map(it => it.replicas), configs }] as const
  })
  return new Map(await Promise.all(topicEntries))
}

/** A user's own file, which has no name, may target the shop. So only shipped scenarios are checked for name clashes. */
function findShopConflict(name: string | null, scenario: Scenario, shop: Shop): string | undefined {
  if (name === null) return undefined
  return name === shopScenarioName ? findShopObstacle(shop) : findShopNameClash(scenario, shop)
}

/** Plans a run without changing anything. */
async function planRun(request: ScenarioRequest, { host, client, shop: getShop }: ScenarioParts) {
  if (host === undefined) throw refused('Scenarios need the local cluster, and this window has none.')
  const shop = getShop()
  const name = 'name' in request ? request.name : null
  const text = 'text' in request ? request.text : listOfferedScenarios(shop).find(it => it.name === name)?.text
  if (text === undefined) throw notFound(`There is no scenario "${name}".`)
  const scenario = parseScenario(text)
  const obstacle = findShopConflict(name, scenario, shop) ?? findClusterObstacle(host, scenario) ?? null
  const outline = {
    faults: planFaults(scenario).map(it => it.sentence),
    expectations: scenario.expectations.map(describeExpectation),
  }
  if (obstacle !== null) return { name, scenario, brokers: host, plan: { ...outline, obstacle, steps: [], doubts: [] } }
  const clusterState = {
    properties: nodeProperties(host.shape, firstBrokerId),
    topics: await describeExistingTopics(client(), scenario),
  }
  return {
    name,
    scenario,
    brokers: host,
    plan: { ...outline, obstacle, steps: describeSteps(scenario, clusterState), doubts: listDoubts(scenario, clusterState) },
  }
}

async function awaitFinalView(
  run: ScenarioRun,
  { about }: Scenario,
  { version, findings }: ScenarioParts,
): Promise<ScenarioRunView> {
  await run.ended
  const reportedFindings = await findings().then(
    all => all.map(reportedFinding),
    () => null,
  )
  const view = run.view()
  const report = markdownOf({ ...view, about, version, notes: run.notes, findings: reportedFindings })
  return { ...view, report }
}
