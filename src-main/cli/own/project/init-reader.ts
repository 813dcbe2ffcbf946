// Where `init` reads a cluster: in the command's own process, or in the running app if only that has the connection's secrets.
import { describeConfigs } from '../../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { plainReason } from '../../../base/failures.ts'
import { mapConcurrently } from '../../../base/scheduling/async.ts'
import { type RegistryClient, registryClient } from '../../../connections/registry/client.ts'
import { fetchAllVersions, fetchOwnConfig, schemaVersion, subjectList } from '../../../connections/registry/subjects.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { SchemaVersion, SubjectList, VersionName } from '../../../contract/views/registry.ts'
import type { CommandCluster } from '../../connection/command-cluster.ts'
import { openCluster } from '../../connection/open-cluster.ts'
import { type AppCalls, connectToApp } from '../../connection/running-cluster.ts'
import { withAllTopics } from '../../shell/command.ts'
import { CommandFailure } from '../../shell/failure.ts'

export interface SourceTopic {
  readonly name: string
  readonly internal: boolean
  readonly partitionCount: number
  readonly replicationFactor: number
}

interface TopicConfigs {
  readonly topic: string
  /** Why they could not be read. */
  readonly problem?: string
  readonly configs: readonly { readonly name: string; readonly value: string | null; readonly source: string }[]
}

export interface SchemaReader {
  listSubjects(): Promise<Omit<SubjectList, 'url'>>
  listVersions(subject: string): Promise<readonly VersionName[]>
  fetchVersion(version: Pick<SchemaVersion, 'subject' | 'version'>): Promise<SchemaVersion>
  fetchOwnLevel(subject: string): Promise<string | null>
}

export interface ClusterReader {
  readonly topics: readonly SourceTopic[]
  fetchConfigs(topics: readonly string[]): Promise<readonly TopicConfigs[]>
  /** Null without a schema registry. */
  readonly schemas: SchemaReader | null
}

export async function openClusterReader(cluster: CommandCluster): Promise<ClusterReader> {
  const { secretsHolder, registry: registrySource } = cluster.resolved
  const { signal } = cluster.context.io
  if (secretsHolder !== undefined) {
    const app = connectToApp(secretsHolder)
    return {
      topics: await app.call('topics.metadata', { connection: app.connection }, { signal }),
      fetchConfigs: topics => fetchConfigsFromApp(app, topics, signal),
      schemas: registrySource && readSchemasInApp(app, signal),
    }
  }
  const { client, registry } = await openCluster(cluster, withAllTopics.topics)
  return {
    topics: [...client.cluster().topics.values()].map(({ name, isInternal, partitions }) => ({
      name,
      internal: isInternal,
      partitionCount: partitions.length,
      replicationFactor: partitions[0]?.replicas.length ?? 0,
    })),
    fetchConfigs: topics => fetchConfigs(client, topics),
    schemas: registry && readSchemas(registryClient(registry), signal),
  }
}

async function fetchConfigs(client: KafkaClient, topics: readonly string[]): Promise<TopicConfigs[]> {
  const resources = topics.map(name => ({ type: 'topic', name }) as const)
  return (await describeConfigs(client, resources)).map(({ resource, error, configs }) => ({
    topic: resource.name,
    configs,
    ...(error !== 'NONE' && { problem: plainReason(error) }),
  }))
}

const concurrentTopicsMax = 8

const fetchConfigsFromApp = (app: AppCalls, topics: readonly string[], signal: AbortSignal): Promise<TopicConfigs[]> =>
  mapConcurrently(topics, concurrentTopicsMax, async topic => {
    try {
      return { topic, configs: await app.call('topics.config', { connection: app.connection, topic }, { signal }) }
    } catch (error) {
      const kafkaError = error instanceof FailureError ? error.failure.kafkaError : undefined
      if (kafkaError === undefined) throw error
      return { topic, configs: [], problem: plainReason(kafkaError as Parameters<typeof plainReason>[0]) }
    }
  })

const readSchemas = (client: RegistryClient, signal: AbortSignal): SchemaReader => ({
  listSubjects: () => subjectList(client, { withDeleted: false, signal }),
  listVersions: subject => fetchAllVersions(client, subject, signal),
  fetchVersion: version => schemaVersion(client, version, signal),
  fetchOwnLevel: async subject => (await fetchOwnConfig(client, subject, signal)).level,
})

function readSchemasInApp(app: AppCalls, signal: AbortSignal): SchemaReader {
  const { connection } = app
  const fetchSubject = (subject: string) => app.call('registry.subject', { connection, subject }, { signal })
  return {
    async listSubjects() {
      const list = await app.call('registry.list', { connection }, { signal })
      if (list === null) throw new CommandFailure('the schema registry has been removed from the connection: run init again')
      return list
    },
    listVersions: async subject => (await fetchSubject(subject)).versions,
    fetchVersion: ({ subject, version }) => app.call('registry.version', { connection, subject, version }, { signal }),
    fetchOwnLevel: async subject => (await fetchSubject(subject)).level,
  }
}
