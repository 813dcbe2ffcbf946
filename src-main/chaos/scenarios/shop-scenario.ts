// A scenario is a YAML text with faults to inject and expectations to check. The sample shop is a built-in demo application.
// One built-in scenario tests the shop. The other built-in ones test the user's application, and must not use the shop's topics or groups.
// This file builds the shop's scenario, and checks whether the shop's current state allows a scenario to run.
import type { SampleShopView } from '../../contract/views/cluster.ts'
import { formatFullList, listExpectedGroups, type Scenario } from './scenario.ts'

export type Shop = Pick<SampleShopView, 'state' | 'ordersPerSecond' | 'topics' | 'groups' | 'isReading'>

/** Only offered in the UI, since the CLI has no sample shop. */
export const shopScenarioName = 'broker-disappears'

/** Below this rate, a partition may get no records for a while even without a fault. */
const ordersPerSecondMin = 10
/** Above this rate, there are too many records to compare. */
const ordersPerSecondMax = 500

/** Returns why the shop's own scenario cannot run now, or undefined if it can. */
export function findShopObstacle({ state, isReading: areConsumersActive, ordersPerSecond }: Shop): string | undefined {
  if (state !== 'running') return 'This scenario is about the sample shop. Start it on the Overview.'
  if (!areConsumersActive) return 'The consumers of the sample shop have left their groups. Resume them first.'
  if (ordersPerSecond >= ordersPerSecondMin && ordersPerSecond <= ordersPerSecondMax) return undefined
  return `This scenario needs ${ordersPerSecondMin} to ${ordersPerSecondMax} orders a second. Change the rate of the sample shop on the Overview.`
}

/**
 * Builds the shop's scenario, with the shop's names in this cluster and limits that suit its rate.
 * It assumes Kafka's default broker properties.
 */
export function createShopScenario({ topics, groups, ordersPerSecond }: Shop): string {
  // If one of the shop's names was already taken in this cluster, the shop has put `shop-` in front of it.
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

/** Takes a built-in scenario for the user's application. Returns an error if the shop already uses some of its topic or group names. */
export function findShopNameClash({ topics, expectations }: Scenario, shop: Shop): string | undefined {
  const clashingNames = [
    ...topics.map(it => it.name).filter(name => shop.topics.includes(name)),
    ...listExpectedGroups({ expectations }).filter(group => shop.groups.includes(group)),
  ]
  if (clashingNames.length === 0) return undefined
  return `This scenario is about an application of your own, but the sample shop has ${formatFullList(clashingNames)}. Stop and delete the shop first, or choose "A broker disappears".`
}

/**
 * Returns why the shop prevents a scenario from running, or undefined if it doesn't. `name` is the name of a built-in scenario.
 * It is null for a user's own file, which may target the shop on purpose and so is not checked.
 */
export function findShopConflict(name: string | null, scenario: Scenario, shop: Shop): string | undefined {
  if (name === null) return undefined
  return name === shopScenarioName ? findShopObstacle(shop) : findShopNameClash(scenario, shop)
}
