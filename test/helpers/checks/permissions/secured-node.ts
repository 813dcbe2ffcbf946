import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { startApacheKafka } from '../../clusters/apache-kafka.ts'
import { freePorts } from '../../system/free-ports.ts'
import { startCluster } from '../../clusters/in-process-cluster.ts'
import type { Listeners } from './callers.ts'
import { securedProperties } from './users.ts'

/** How a node differs from `securedProperties`. */
export interface NodeSetting {
  readonly properties?: Readonly<Record<string, string>>
  readonly isOnIpv6?: boolean
}

function nodeAt([plain = 0, secured = 0, controller = 0]: readonly number[], { isOnIpv6, properties }: NodeSetting) {
  const host = '127.0.0.1'
  const forClients = `PLAINTEXT://${host}:${plain},SASL_PLAINTEXT://${isOnIpv6 ? '[::1]' : host}:${secured}`
  const listeners: Listeners = {
    plain: { host, port: plain },
    secured: { host: isOnIpv6 ? '::1' : host, port: secured },
    controller: { host, port: controller },
  }
  const addresses = {
    listeners: `${forClients},CONTROLLER://${host}:${controller}`,
    'advertised.listeners': forClients,
    'controller.quorum.voters': `1@${host}:${controller}`,
  }
  return { listeners, properties: { ...securedProperties, ...addresses, ...properties } }
}

/** One of our nodes, which runs until the test ends. */
export async function startSecuredNode(setting: NodeSetting = {}): Promise<Listeners> {
  const { listeners, properties } = nodeAt(await freePorts(3), setting)
  const cluster = await startCluster({ brokers: 1, properties })
  onTestFinished(() => cluster.close())
  return listeners
}

/** The same with Apache Kafka. */
export async function startSecuredKafka(setting: NodeSetting): Promise<Listeners> {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-permissions-'))
  const { listeners, properties } = nodeAt(await freePorts(3), setting)
  const overrides = Object.entries(properties).map(([name, value]) => `${name}=${value}`)
  const kafka = await startApacheKafka(1, { folder, port: listeners.plain.port, overrides })
  onTestFinished(() => {
    kafka.close()
    rmSync(folder, { recursive: true, force: true })
  })
  return listeners
}
