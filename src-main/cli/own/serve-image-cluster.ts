// What the container image runs instead of a plain broker: the workbench on its volume, or a test cluster if BROKERBENCH_API_TOKEN is
// set. The container's Kafka properties still configure the broker.
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { WebServer } from '../../api/web/web-server.ts'
import { resolveProject } from '../../startup/project-options.ts'
import { openApp, type RunningApp } from '../../startup/running-app.ts'
import { openWebServer } from '../../startup/web-server.ts'
import { limitHeapGrowthWhenLarge } from '../../base/process/heap-trimmer.ts'
import { versionOf } from '../../base/process/installation.ts'
import { endWith, messageOf, printError } from '../../base/process/process-end.ts'
import { startTestCluster } from '../../library/test-cluster/test-cluster.ts'
import { sessionSecrets } from '../../settings/secret-store.ts'
import { imageStatePath } from '../kafka/in-image.ts'
import { UsageFailure } from '../shell/failure.ts'
import { kafkaStartLines, nodeReadyLine, readBrokerConfig } from './broker-process.ts'
import { type ImageOptions, parseImageOptions } from './image-options.ts'
import type { BrokerOptions } from './program-options.ts'

interface ImageRuntime {
  readonly mainFolder: string
  readonly exit: () => void
  /** Sets what stops the cluster when the process ends. */
  readonly stopWith: (stop: () => Promise<void>) => void
}

/** Runs until a signal ends it. If the start fails, it prints the reason and exits with status 1, or 2 for a mistake in the variables. */
export async function serveImageCluster(mainFolder: string, brokerOptions: BrokerOptions): Promise<void> {
  // Health checks for apache/kafka look for a process with the name of Kafka's main class.
  process.title = 'brokerbench kafka.Kafka'
  let stopCluster: (() => Promise<void>) | undefined
  let server: WebServer | undefined
  const shutdown = endWith(async () => {
    await Promise.all([server?.close(), stopCluster?.()])
  })
  const runtime: ImageRuntime = { mainFolder, exit: () => shutdown.end(0), stopWith: stop => (stopCluster = stop) }
  try {
    const options = await readOptions(brokerOptions)
    const { httpApi, ui } = options
    const app = await (httpApi === undefined ? startOnVolume(options, runtime) : startForTests(options.cluster, httpApi, runtime))
    if (ui !== undefined) server = await openWebServer(ui.port, mainFolder, app, ui)
    if (shutdown.isEnding) return
    if (app.cluster !== undefined) publishDataDirectory(app.cluster.host.shape.dataDirectory)
    process.stdout.write(formatImageReady(options, server))
    if (httpApi === undefined) await app.api.startMonitoring()
  } catch (error) {
    // Being stopped during the start is not an error.
    if (!shutdown.isEnding) printError(messageOf(error))
    shutdown.end(error instanceof UsageFailure ? 2 : 1)
  }
}

async function readOptions(brokerOptions: BrokerOptions): Promise<ImageOptions> {
  const file = process.env['BROKERBENCH_FILE']
  const declared = file ? (await import('../../settings/project/read-project.ts')).readProject(file).description : undefined
  const options = parseImageOptions(readBrokerConfig(brokerOptions, printError), process.env, declared)
  const { brokers = 1, port } = declared ?? {}
  if (brokers > 1) printError(`${file}: brokers is ignored, because the image runs one broker`)
  if (port && !options.cluster.extraListeners.some(it => it.advertised.endsWith(`:${port}`)))
    printError(`${file}: port is ignored in the image: set KAFKA_ADVERTISED_LISTENERS`)
  return options
}

async function startForTests(
  cluster: ImageOptions['cluster'],
  httpApi: NonNullable<ImageOptions['httpApi']>,
  runtime: ImageRuntime,
) {
  const startupAbort = new AbortController()
  const starting = startTestCluster({ ...cluster, topics: [], ui: false, httpApi }, { ...runtime, signal: startupAbort.signal })
  runtime.stopWith(async () => {
    startupAbort.abort()
    await (await starting.catch(() => undefined))?.stop()
  })
  const { app } = await starting
  if ((await app.httpApi()) === undefined) throw new Error(`the HTTP API cannot listen on port ${httpApi.port}`)
  return app
}

async function startOnVolume({ config, cluster }: ImageOptions, { mainFolder, stopWith }: ImageRuntime): Promise<RunningApp> {
  limitHeapGrowthWhenLarge()
  const dataDirectory = join(config.logDirectories[0] as string, 'workbench')
  const resolved = await resolveProject({ ...cluster, dataDirectory, port: 0 })
  async function start(listeners: Pick<ImageOptions['cluster'], 'extraListeners' | 'registryHost' | 'registryPort'>) {
    const app = await openApp({
      ...resolved,
      extraListeners: listeners.extraListeners,
      registryHost: listeners.registryHost,
      registryPort: listeners.registryPort,
      open: undefined,
      door: 'browser',
      version: versionOf(mainFolder),
      runtime: `Node ${process.versions.node}`,
      mainFolder,
      secrets: sessionSecrets(),
    })
    stopWith(() => app.close())
    await app.startCluster()
    return app
  }
  // Many health checks only test whether a port is open, so the file is applied before any of the container's ports is.
  if (resolved.contents?.isEmpty === false) {
    const seeded = await start({ extraListeners: [], registryHost: '127.0.0.1', registryPort: 0 })
    await seeded.close()
  }
  return await start(cluster)
}

/** Lets `doctor` and the other commands in the container find this cluster. */
function publishDataDirectory(dataDirectory: string): void {
  const path = imageStatePath('data-directory', name => process.env[name])
  try {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, dataDirectory)
  } catch (error) {
    printError(`commands in this container need --data ${dataDirectory}: ${messageOf(error)}`)
  }
}

/** A token that the user has given stays out of the container's log. */
function formatImageReady({ config, cluster, httpApi, ui }: ImageOptions, server: WebServer | undefined): string {
  const fields = {
    'api.port': httpApi?.port,
    'registry.port': cluster.registryPort,
    workbench: ui?.token === undefined ? server?.url : `http://127.0.0.1:${ui.port}/`,
  }
  const pairs = Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`]))
  // The only node has the id 1. A broker's ready line does not show the controller's port.
  const readyLine = nodeReadyLine({ ...config, nodeId: 1 }, { port: config.listener.port, controllerPort: 0 })
  return `${[readyLine, ...pairs].join(' ')}\n${kafkaStartLines(1)}`
}
