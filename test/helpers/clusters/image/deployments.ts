import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

export type Variables = Readonly<Record<string, string>>

/** A service of a compose file. */
export interface Service {
  readonly hostname?: string
  readonly user?: string
  /** Each as `PUBLISHED:OWN`. */
  readonly ports?: readonly string[]
  /** Folders that are mounts, each as `PATH` or `PATH:ro`. */
  readonly volumes?: readonly string[]
  readonly environment: Variables
  readonly entrypoint?: readonly string[]
  readonly command?: readonly string[]
  readonly healthcheck?: readonly string[]
  /** A pattern for the line of the output that Testcontainers waits for. */
  readonly readyLine?: string
  /** What Apache's script `configure` adds to the environment. */
  readonly configured?: Variables
}

export interface Client {
  readonly bootstrap: string
  /** True for files that advertise the names of services, which only other containers know. */
  readonly isInNetwork?: boolean
  readonly security?: 'tls' | 'plain'
  /** A topic that one of the services creates. */
  readonly topic?: string
}

export interface Deployment {
  readonly source: string
  readonly client: Client
  /** Variables of all services. */
  readonly environment?: Variables
  /** The content of mounted or copied files, by their path in the container. */
  readonly files?: Variables
  readonly services: Readonly<Record<string, Service>>
}

export const imageFixture = (name: string): string => fileURLToPath(new URL(`../../../fixtures/image/${name}`, import.meta.url))

function deploymentsIn(file: string): readonly Deployment[] {
  const all = JSON.parse(readFileSync(imageFixture(file), 'utf8')) as Deployment[]
  return all.map(deployment => {
    const services = Object.entries(deployment.services).map(
      ([name, service]) => [name, { ...service, environment: { ...deployment.environment, ...service.environment } }] as const,
    )
    return { ...deployment, services: Object.fromEntries(services) }
  })
}

/** With the shared variables in each service. */
export const deployments = deploymentsIn('deployments.json')

/** The settings of each service whose properties are compared with Kafka's. */
export const comparedSettings = [...deployments, ...deploymentsIn('unusual-variables.json')].flatMap(
  ({ source, files, services }) =>
    Object.entries(services).map(([name, { environment, configured }]) => ({
      name: `${source}: ${name}`,
      environment,
      configured,
      mounted: files?.['/mnt/shared/config/server.properties'],
    })),
)
