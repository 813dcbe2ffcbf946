// The entry point of `brokerbench proxy`, which opens local ports that forward Kafka traffic to another cluster.
// It prints `ready bootstrap=HOST:PORT,…` when the ports are open.
import { parseBootstrap } from '../../broker-core/client/client-options.ts'
import { endpointText } from '../../broker-core/kafka/env/address-mapping.ts'
import { createInMemoryClusterPin } from '../../broker-core/kafka/wire/cluster-pin.ts'
import { printError, endWith, messageOf } from '../base/process/process-end.ts'
import { plainSettingsOf, savedConnection, savedPin } from '../cli/connection/client-settings.ts'
import { commandTunnels } from '../cli/connection/command-tunnels.ts'
import { withoutControls } from '../shared/text/shell-text.ts'
import { processIo } from '../cli/shell/node-io.ts'
import type { ProxyTarget, RunningProxy } from '../chaos/proxy/start-proxy.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { parseProxyOptions, type ProxyCommandOptions } from '../cli/own/program-options.ts'
import { startControlledProxy } from '../api/control/proxy-control.ts'

const io = processIo(import.meta.dirname)
const tunnels = commandTunnels(io)
/** The functions that close what has been started. They run in reverse order. */
const cleanups: (() => unknown)[] = [() => tunnels.close()]
/** Cleans up and exits, either on a stop signal or when `shutdown.end(exitStatus)` is called. */
const shutdown = endWith(async () => {
  for (const close of cleanups.toReversed()) await close()
})

try {
  const options = parseProxyOptions(process.argv.slice(2))
  const target = await resolveTarget(options)
  const bootstrap = target.bootstrap.map(endpointText).join(',')
  // A pin holds the id of the expected cluster, so that the proxy rejects another cluster at the same address. A saved connection
  // shares its pin with the app. Otherwise the pin lasts as long as this process.
  const connectionPin = options.connection === undefined ? undefined : savedPin(options.connection, bootstrap, io)
  const proxy = await startControlledProxy(target, {
    mainFolder: import.meta.dirname,
    pin: connectionPin ?? createInMemoryClusterPin('If this is intended, restart the proxy.'),
    notice: sentence => printError(withoutControls(sentence)),
  })
  cleanups.push(() => proxy.close())
  void proxy.ended.then(failure => {
    if (failure !== undefined) printError(`the proxy has failed: ${failure}`)
    shutdown.end(1)
  })
  watchSavedConnection(options, proxy)
  process.stdout.write(`ready bootstrap=${proxy.addresses().map(endpointText).join(',')}\n`)
} catch (error) {
  if (!shutdown.isEnding) printError(withoutControls(messageOf(error)))
  shutdown.end(error instanceof UsageFailure ? 2 : 1)
}

async function resolveTarget(options: ProxyCommandOptions): Promise<ProxyTarget> {
  const { to, connection: saved, configFile, mappings, port } = options
  const { bootstrap, security } = await plainSettingsOf({ bootstrap: to, saved, configFile, properties: {} }, io)
  if (bootstrap === undefined) throw new UsageFailure(`${configFile} has no bootstrap.servers: add --to HOST:PORT`)
  const savedTunnel = await tunnels.of(saved)
  // `relay` is the tunnel to connect through, and `mappings` replace the addresses that the brokers advertise.
  const route = { relay: savedTunnel?.relay ?? null, mappings: [...mappings, ...(savedTunnel?.mappings ?? [])] }
  return { bootstrap: parseBootstrap(bootstrap), security, route, port, isReadOnly: isReadOnlyNow(options) }
}

/** A saved connection that can no longer be found counts as read-only. */
function isReadOnlyNow({ isReadOnly, connection }: ProxyCommandOptions): boolean {
  try {
    return isReadOnly || (connection !== undefined && savedConnection(connection, io).readOnly)
  } catch {
    return true
  }
}

/** Applies later changes of the saved connection to the running proxy: its read-only switch, and a new cluster id that the user accepts. */
function watchSavedConnection(options: ProxyCommandOptions, proxy: RunningProxy): void {
  if (options.connection === undefined) return
  const applySavedSettings = () => Promise.all([proxy.setReadOnly(isReadOnlyNow(options)), proxy.followPin()])
  const timer = setInterval(() => void applySavedSettings().catch(() => undefined), 1_000)
  cleanups.push(() => clearInterval(timer))
}
