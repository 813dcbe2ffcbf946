import type { HttpAddress } from '../../../connections/http/http-address.ts'
import { commandRegistry } from '../../connection/command-registry.ts'
import type { CommandContext } from '../../shell/command.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { inGroup, text } from '../../shell/options.ts'

/** The options with which `copy` and `compare` name a second cluster. */
export const targetOptions = inGroup('the second cluster', {
  'to-bootstrap-server': text('HOST:PORT,…', 'brokers of the target cluster; default: the source cluster'),
  'to-command-config': text('FILE', 'client properties for the target cluster'),
  'to-connection': text('NAME', 'a saved connection as the target'),
  'to-registry': text('URL', "address of the target's schema registry"),
})

type Context = CommandContext<typeof targetOptions>
type SourceContext = Context & { readonly given: { readonly data?: string | undefined } }

type TargetCluster = Readonly<Record<'bootstrap' | 'configFile' | 'saved', string | undefined>>

/** Returns undefined if the target is in the source cluster. */
export function findTargetCluster(given: Context['given']): TargetCluster | undefined {
  const other = { bootstrap: given['to-bootstrap-server'], configFile: given['to-command-config'], saved: given['to-connection'] }
  return (other.bootstrap ?? other.configFile ?? other.saved) === undefined ? undefined : other
}

/** For a command that writes to the second cluster. The user may have forgotten the source, so it must not default to the running app. */
export function requireExplicitSource({ given, usesLocalCluster }: SourceContext): void {
  const option = (Object.keys(targetOptions) as (keyof typeof targetOptions)[]).find(name => given[name] !== undefined)
  if (option !== undefined && usesLocalCluster && given.data === undefined)
    throw new UsageFailure(`--${option} needs an explicit source: add -b HOST:PORT, -c NAME, or -c local for the local cluster`)
}

export async function findTargetRegistry(context: Context, sourceRegistry: HttpAddress | null): Promise<HttpAddress | null> {
  const { given } = context
  const other = findTargetCluster(given)
  if (other === undefined && given['to-registry'] === undefined) return sourceRegistry
  return await commandRegistry(context, given['to-registry'], other ? other.saved : given.connection, other?.configFile)
}
