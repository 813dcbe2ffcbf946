import { parseBootstrap } from '../../broker-core/client/client-options.ts'
import { endpointText } from '../../broker-core/kafka/env/address-mapping.ts'
import { memoryPin } from '../../broker-core/kafka/wire/cluster-pin.ts'
import { printError, endWith, messageOf } from '../base/process/process-end.ts'
import { plainSettingsOf, savedConnection, savedPin } from '../cli/connection/client-settings.ts'
import { commandTunnels } from '../cli/connection/command-tunnels.ts'
import { withoutControls } from '../shared/text/shell-text.ts'
import { processIo } from '../cli/shell/node-io.ts'
import type { ProxyTarget, RunningProxy } from '../chaos/proxy/start-proxy.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { parseProxyOptions, type ProxyCommandOptions } from '../cli/own/program-options.ts'
import { startControlledProxy } from '../api/control/proxy-control.ts'

/** `brokerbench proxy`: local ports that lead to another cluster. Prints `ready bootstrap=HOST:PORT,…` when they are open. */
const io = processIo(import.meta.dirname)
const tunnels = commandTunnels(io)
/** In the order in which they were started. They are closed in reverse order. */
const toClose: (() => unknown)[] = [() => tunnels.close()]
const ending = endWith(async () => {
  for (const close of toClose.toReversed()) await close()
})

try {
  const options = parseProxyOptions(process.argv.slice(2))
  const target = await targetOf(options)
  const bootstrap = target.bootstrap.map(endpointText).join(',')
  const saved = options.connection === undefined ? undefined : savedPin(options.connection, bootstrap, io)
  const proxy = await startControlledProxy(target, {
    mainFolder: import.meta.dirname,
    pin: saved ?? memoryPin('If this is intended, restart the proxy.'),
    notice: sentence => printError(withoutControls(sentence)),
  })
  toClose.push(() => proxy.close())
  void proxy.ended.then(failure => {
    if (failure !== undefined) printError(`the proxy has failed: ${failure}`)
    ending.end(1)
  })
  followConnection(options, proxy)
  process.stdout.write(`ready bootstrap=${proxy.addresses().map(endpointText).join(',')}\n`)
} catch (error) {
  if (!ending.isEnding) printError(withoutControls(messageOf(error)))
  ending.end(error instanceof UsageFailure ? 2 : 1)
}

async function targetOf(options: ProxyCommandOptions): Promise<ProxyTarget> {
  const { to, connection: saved, configFile, mappings, port } = options
  const { bootstrap, security } = await plainSettingsOf({ bootstrap: to, saved, configFile, properties: {} }, io)
  if (bootstrap === undefined) throw new UsageFailure(`${configFile} has no bootstrap.servers: add --to HOST:PORT`)
  const own = await tunnels.of(saved)
  const route = { relay: own?.relay ?? null, mappings: [...mappings, ...(own?.mappings ?? [])] }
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

/** The read-only switch and a newly accepted cluster also apply to a proxy that is already running. */
function followConnection(options: ProxyCommandOptions, proxy: RunningProxy): void {
  if (options.connection === undefined) return
  const follow = () => Promise.all([proxy.setReadOnly(isReadOnlyNow(options)), proxy.followPin()])
  const timer = setInterval(() => void follow().catch(() => undefined), 1_000)
  toClose.push(() => clearInterval(timer))
}
