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

/** Selects the cluster that the user chose. Otherwise selects the one that Kafka's tools would use for `--command-config`, or the first. */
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
  const hasSections = clusters.some(({ settings }) =>
    settings.some(it => it.section !== undefined || it.impliedPrefix !== undefined),
  )
  if (hasSections) return undefined
  return clusters.find(({ settings }) => settings.some(it => it.name === 'bootstrap.servers'))
}
