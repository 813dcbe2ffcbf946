// Selects one of the clusters that a pasted text describes, because a connection can only be created for one.
import type { PastedClusterSettings } from './cluster-settings.ts'
import type { Setting } from './connection-draft.ts'

interface ClusterSelection {
  readonly settings: readonly Setting[]
  /** The names of all clusters, if the user can choose between several. */
  readonly choices: readonly string[] | undefined
  /** Tells the user that the first of several clusters was used, because none was chosen. */
  readonly problem: string | undefined
}

/**
 * Selects, in this order of preference:
 * 1. the cluster that the user chose;
 * 2. the main cluster, which Kafka's tools would use, if the text is a file that was passed to the CLI as `--command-config`;
 * 3. the first cluster.
 */
export function selectCluster(
  clusters: readonly PastedClusterSettings[],
  chosenName: string | undefined,
  isCommandConfig: boolean,
): ClusterSelection {
  const mainCluster = chosenName === undefined && isCommandConfig ? findMainCluster(clusters) : undefined
  const requestedName = chosenName ?? mainCluster?.name
  const cluster = clusters.find(({ name }) => name === requestedName) ?? (clusters[0] as PastedClusterSettings)
  const names = clusters.map(({ name }) => name)
  const otherNames = names.filter(name => name !== cluster.name)
  const isGuess = requestedName === undefined && otherNames.length > 0
  return {
    settings: cluster.settings,
    choices: clusters.length > 1 && mainCluster === undefined ? names : undefined,
    problem: isGuess ? `These are the settings of ${cluster.name} only. The text also has ${otherNames.join(', ')}.` : undefined,
  }
}

/** In a file without sections, Kafka's tools use `bootstrap.servers` and ignore addresses with a prefix, such as an interceptor's. */
function findMainCluster(clusters: readonly PastedClusterSettings[]): PastedClusterSettings | undefined {
  // A setting has an `impliedPrefix` if it is nested in something that prefixes its name, such as the ini section `[sasl]`.
  const hasSections = clusters.some(({ settings }) =>
    settings.some(it => it.section !== undefined || it.impliedPrefix !== undefined),
  )
  if (hasSections) return undefined
  return clusters.find(({ settings }) => settings.some(it => it.name === 'bootstrap.servers'))
}
