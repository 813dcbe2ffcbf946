import { findRegistryFromOption } from '../connection/command-registry.ts'
import { describeLocalTarget } from '../connection/default-folder.ts'
import { commandDecoders, schemaOptions } from '../own/records/command-decoding.ts'
import { usesRunningApp } from '../own/records/read-stats.ts'
import { command } from '../shell/command.ts'
import { flag, texts } from '../shell/options.ts'

export const mcp = command({
  summary: 'Serves the Model Context Protocol on standard input and output, so that an agent can look into a cluster.',
  options: {
    'allow-writes': flag('offer tools that change the cluster; never on a read-only connection'),
    decoder: texts('FILE', 'a JavaScript file with decode that the agent may choose, beside those added in the window'),
    ...schemaOptions,
  },
  examples: ['', '-c staging', '--allow-writes'],
  isServer: true,
  async run(context) {
    const { given, io } = context
    const { serveTools } = await import('./mcp-server.ts')
    const registry = await findRegistryFromOption(context)
    const decoders = commandDecoders(given, io, registry)
    for (const path of given.decoder) decoders.addFile(path)
    if (given['allow-writes'] && context.usesLocalCluster) io.printError(describeLocalTarget(io))
    await serveTools({
      connect: () => context.connect({ followsAccepted: true }),
      running: async connect =>
        (await import('../connection/running-cluster.ts')).runningCluster({ given, io, connect }, { transport: 'mcp' }),
      usesRunningApp: usesRunningApp(given),
      allowsWrites: given['allow-writes'],
      registry: registry ?? undefined,
      decoders,
      version: io.version,
      signal: io.signal,
    })
  },
})
