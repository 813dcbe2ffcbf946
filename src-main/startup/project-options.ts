// Combines a project's file with flags or options. Every way of starting a cluster passes its options through here.
import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { defaultBrokers } from '../local-cluster/cluster-shape.ts'
import { clusterFile } from '../local-cluster/data/data-directory.ts'
import type { DeclaredTopic, Project } from '../settings/project/cluster-description.ts'
import { claimProjectData, rejectForeignProjectData } from '../settings/project/project-data.ts'
import type { PreparedContents } from './contents/prepare-contents.ts'
import { dataDirectoryOf, findUserDirectory } from './data-directory.ts'
import type { ServeOptions } from './serve-options.ts'

type OptionalName =
  | 'file'
  | 'topics'
  | 'from'
  | 'port'
  | 'uiPort'
  | 'registryPort'
  | 'hasRegistry'
  | 'dataDirectory'
  | 'isEphemeral'

export type ProjectOptions = Pick<ServeOptions, 'brokers' | 'overrides'> & {
  readonly [Name in OptionalName]?: ServeOptions[Name] | undefined
}

export interface ResolvedProject {
  readonly project?: Project | undefined
  /** What the cluster must contain when it has started, and after a reset. */
  readonly contents?: PreparedContents | undefined
  /** How many brokers a new cluster of the project would have. */
  readonly declaredBrokers?: number | undefined
}

/**
 * Reads `options.file`, and validates all declared contents. Explicit options override the file, and an ephemeral cluster ignores its
 * ports and data directory. Only if everything is valid is the project's data directory created. Rejects with a message for the user.
 */
export async function resolveProject<Options extends ProjectOptions>(
  options: Options,
): Promise<Options & ProjectOptions & ResolvedProject> {
  const { file, topics = [], from, isEphemeral = false } = options
  if (file === undefined && topics.length === 0 && from === undefined) return options
  const project = file === undefined ? undefined : (await import('../settings/project/read-project.ts')).readProject(file)
  const merged = project === undefined ? options : { ...options, ...mergeSettings(options, project) }
  const dataDirectory = isEphemeral ? undefined : dataDirectoryOf({ dataDirectory: merged.dataDirectory })
  const projectData = dataDirectory === project?.dataDirectory ? dataDirectory : undefined
  if (projectData !== undefined) rejectForeignProjectData(projectData, findUserDirectory())

  const declared = project?.description
  const storedBrokers = dataDirectory === undefined ? undefined : countStoredBrokers(dataDirectory)
  const declaredBrokers = declared && (options.brokers ?? declared.brokers ?? 1)
  // A file never removes brokers, because their records would be lost.
  const brokers = options.brokers ?? (declared && Math.max(declared.brokers ?? 1, storedBrokers ?? 1))
  const { prepareContents } = await import('./contents/prepare-contents.ts')
  const contents = await prepareContents(
    {
      topics: mergeTopics(declared?.topics ?? [], topics),
      schemas: declared?.schemas ?? [],
      seeds: declared?.seeds ?? [],
      bundle: from === undefined ? declared?.bundle : resolve(from),
    },
    { brokers: brokers ?? storedBrokers ?? defaultBrokers, properties: merged.overrides },
  )
  if (projectData !== undefined) {
    claimProjectData(projectData, findUserDirectory())
    const { writeEditorSchema } = await import('../settings/project/editor-schema.ts')
    writeEditorSchema(projectData)
  }
  const hasRegistry = isEphemeral
    ? (options.hasRegistry ?? contents.needsRegistry)
    : options.hasRegistry === true || project !== undefined || contents.needsRegistry
  return { ...merged, brokers, hasRegistry, project, contents, declaredBrokers }
}

function mergeSettings(options: ProjectOptions, { description, dataDirectory }: Project): Omit<ProjectOptions, 'brokers'> {
  const overrides = { ...description.properties, ...options.overrides }
  if (options.isEphemeral) return { overrides }
  return {
    overrides,
    port: options.port ?? description.port,
    registryPort: options.registryPort ?? description.registryPort,
    uiPort: options.uiPort ?? description.uiPort,
    dataDirectory: options.dataDirectory ?? dataDirectory,
  }
}

/** A topic that is in both lists keeps whatever the explicit one leaves open. */
function mergeTopics(declared: readonly DeclaredTopic[], explicit: readonly DeclaredTopic[]): DeclaredTopic[] {
  const merged = explicit.map(topic => {
    const base = declared.find(it => it.name === topic.name)
    if (base === undefined) return topic
    const { name, partitions = base.partitions, replicationFactor = base.replicationFactor } = topic
    return { name, partitions, replicationFactor, configs: { ...base.configs, ...topic.configs } }
  })
  return [...declared.filter(topic => !explicit.some(it => it.name === topic.name)), ...merged]
}

/** Undefined for a new cluster. A damaged file is reported when the directory is opened. */
function countStoredBrokers(dataDirectory: string): number | undefined {
  try {
    const { brokers, added } = clusterFile.parse(JSON.parse(readFileSync(join(dataDirectory, 'cluster.json'), 'utf8')))
    return brokers + added.length
  } catch {
    return undefined
  }
}
