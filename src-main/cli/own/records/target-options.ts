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

/** A command's context has the parsed options in `given`. */
type Context = CommandContext<typeof targetOptions>
type SourceContext = Context & { readonly given: { readonly data?: string | undefined } }

/** The three ways to name a cluster: by its addresses, by a properties file, or by the name of a saved connection. */
type TargetCluster = Readonly<Record<'bootstrap' | 'configFile' | 'saved', string | undefined>>

/** Returns undefined if the target is in the source cluster. */
export function findTargetCluster(given: Context['given']): TargetCluster | undefined {
  const target = {
    bootstrap: given['to-bootstrap-server'],
    configFile: given['to-command-config'],
    saved: given['to-connection'],
  }
  const isSpecified = Object.values(target).some(value => value !== undefined)
  return isSpecified ? target : undefined
}

/**
 * Rejects a `--to-…` option if the command line names no source cluster. The source would default to the running app's cluster, so a user
 * who has forgotten it would write local records to the target by accident.
 */
export function requireExplicitSource({ given, usesLocalCluster: hasNoSourceAddress }: SourceContext): void {
  const option = (Object.keys(targetOptions) as (keyof typeof targetOptions)[]).find(name => given[name] !== undefined)
  // `--data` names a source too: the cluster that is running in that data directory.
  const isSourceImplicit = hasNoSourceAddress && given.data === undefined
  if (option !== undefined && isSourceImplicit)
    throw new UsageFailure(`--${option} needs an explicit source: add -b HOST:PORT, -c NAME, or -c local for the local cluster`)
}

/** Returns the target's schema registry. Without any `--to-…` option, the target shares the source's registry. */
export async function findTargetRegistry(context: Context, sourceRegistry: HttpAddress | null): Promise<HttpAddress | null> {
  const { given } = context
  const target = findTargetCluster(given)
  if (target === undefined && given['to-registry'] === undefined) return sourceRegistry
  // With only `--to-registry`, the target is in the source cluster, and so has the same saved connection.
  const savedConnection = target === undefined ? given.connection : target.saved
  return await commandRegistry(context, given['to-registry'], savedConnection, target?.configFile)
}
