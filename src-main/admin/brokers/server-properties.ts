// The server properties of the local cluster. `ClusterShape` is that cluster's configuration: its `overrides` come from the command line,
// and take precedence over the properties that the user has `chosen` in the settings.
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { nodeProperties, type ClusterShape } from '../../local-cluster/cluster-shape.ts'
import { serverProperties } from '../../local-cluster/server-properties.ts'
import type { LocalProperties, ServerPropertyView } from '../../contract/views/local-cluster.ts'
import { badInput } from '../../base/failures.ts'

export const describeLocalProperties = (host: Pick<ClusterHost, 'shape' | 'brokersToRestart'>): LocalProperties => ({
  properties: serverPropertyViews(host.shape),
  runningWithOthers: host.brokersToRestart(),
})

/** All server properties, each with the value that a broker would start with now and where that value comes from. */
export function serverPropertyViews(shape: ClusterShape): ServerPropertyView[] {
  // The first broker represents them all.
  const firstBrokerId = 1
  const effective = nodeProperties(shape, firstBrokerId)
  const findSource = (name: string): ServerPropertyView['source'] => {
    if (shape.overrides[name] !== undefined) return 'command-line'
    if (shape.chosen?.[name] !== undefined) return 'settings'
    return effective.has(name) ? 'app' : 'default'
  }
  return serverProperties.map(definition => ({
    ...definition,
    value: effective.get(definition.name) ?? definition.defaultValue,
    source: findSource(definition.name),
  }))
}

/**
 * The properties in the settings after a change. Throws BAD_INPUT for a property that is set on the command line, because the
 * change would have no effect.
 */
export function settingsAfter(
  shape: ClusterShape,
  set: Readonly<Record<string, string>>,
  reset: readonly string[],
): Record<string, string> {
  const overriddenName = Object.keys(set).find(name => shape.overrides[name] !== undefined)
  if (overriddenName !== undefined)
    throw badInput(`${overriddenName} is set on the command line`, 'Start Brokerbench without this --override to change it here.')
  const kept = Object.entries({ ...shape.chosen, ...set }).filter(([name]) => !reset.includes(name))
  return Object.fromEntries(kept)
}
