import { parseBootstrap } from '../../broker-core/client/client-options.ts'
import { endpointText } from '../../broker-core/kafka/env/address-mapping.ts'
import { complain, endWith, messageOf } from '../base/process-end.ts'
import { plainSettingsOf, savedConnection } from '../kafka-commands/connection/client-settings.ts'
import { commandRoutes } from '../kafka-commands/connection/command-routes.ts'
import { withoutControls } from '../kafka-commands/shell/columns.ts'
import { processIo } from '../kafka-commands/shell/node-io.ts'
import type { ProxyTarget } from '../workbench/proxy/proxy-messages.ts'
import type { RunningProxy } from '../workbench/proxy/start-proxy.ts'
import { startAnsweringProxy } from './answering-proxy.ts'
import { CommandLineError, parseProxyOptions, type ProxyCommandOptions } from './command-line.ts'

/** `brokerbench proxy`: local ports that lead to another cluster. Prints `ready bootstrap=HOST:PORT,…` when they are open. */
const io = processIo(import.meta.dirname)
const routes = commandRoutes(io)
/** In the order of their start. They end in the reverse one. */
const toClose: (() => unknown)[] = [() => routes.close()]
const ending = endWith(async () => {
  for (const close of toClose.toReversed()) await close()
})

try {
  const options = parseProxyOptions(process.argv.slice(2))
  const proxy = await startAnsweringProxy(await targetOf(options), {
    mainFolder: import.meta.dirname,
    notice: sentence => complain(withoutControls(sentence)),
  })
  toClose.push(() => proxy.close())
  void proxy.ended.then(failure => {
    if (failure !== undefined) complain(`the proxy has failed: ${failure}`)
    ending.end(1)
  })
  followReadOnly(options, proxy)
  process.stdout.write(`ready bootstrap=${proxy.addresses().map(endpointText).join(',')}\n`)
} catch (error) {
  if (!ending.isEnding) complain(withoutControls(messageOf(error)))
  ending.end(error instanceof CommandLineError ? 2 : 1)
}

async function targetOf(options: ProxyCommandOptions): Promise<ProxyTarget> {
  const { to, connection: saved, configFile, mappings, port } = options
  const { bootstrap, security } = await plainSettingsOf({ bootstrap: to, saved, configFile, writes: false, properties: {} }, io)
  if (bootstrap === undefined) throw new CommandLineError(`${configFile} has no bootstrap.servers: add --to HOST:PORT`)
  const own = await routes.of(saved)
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

/** The switch in the window also holds for a proxy that runs already. */
function followReadOnly(options: ProxyCommandOptions, proxy: RunningProxy): void {
  if (options.connection === undefined) return
  const timer = setInterval(() => void proxy.setReadOnly(isReadOnlyNow(options)).catch(() => undefined), 1_000)
  toClose.push(() => clearInterval(timer))
}
