// Defines the tools that the MCP server offers to AI agents.
import type { z } from 'zod'
import type { ClusterLink } from '../../shared/cluster-link.ts'
import type { ClusterApi } from '../connection/cluster-api.ts'

type Fields = Readonly<Record<string, z.ZodType>>
type Given<I extends Fields> = { readonly [Name in keyof I]: z.output<I[Name]> }

export interface Tool {
  readonly name: string
  readonly title: string
  readonly description: string
  readonly input: Fields
  /** The main fields of the result. The server makes them optional, allows others, and adds those of links and cursors. */
  readonly output: Fields
  /** `adds` leaves existing data unchanged, and `replaces` may change or remove it, as any record can in a compacted topic. */
  readonly effect: 'reads' | 'adds' | 'replaces'
  run(given: Record<string, unknown>, cluster: ClusterApi): Promise<ToolResult>
}

/** `{ about: { topic: 'orders' }, rows: [{…}], rowsAre: 'partitions' }` is sent as `{"topic": "orders", "partitions": [{…}]}`. */
export interface ToolResult {
  /** Summary fields, which come before the rows. */
  readonly about?: Readonly<Record<string, unknown>>
  /** A list that may need several responses. */
  readonly rows?: readonly unknown[]
  /** Default: `rows`. */
  readonly rowsAre?: string
  /** Which end of the rows the first response has. Default: `first`. */
  readonly keeps?: 'first' | 'last'
  /** The agent has asked for complete rows, so each response has at least one, whatever its size. */
  readonly hasWholeRows?: boolean
  /** The page of the app that shows the same evidence. */
  readonly link: Pick<ClusterLink, 'page' | 'from' | 'until'>
}

/** Defines a tool. `given` has been validated with `input`. `onNote` adds what was assumed about an argument to the result's warnings. */
export const tool = <I extends Fields>(
  definition: Omit<Tool, 'input' | 'run'> & {
    readonly input: I
    run(given: Given<I>, cluster: ClusterApi, onNote: (note: string) => void): Promise<ToolResult>
  },
): Tool => ({
  ...definition,
  async run(given, cluster) {
    const notes: string[] = []
    const result = await definition.run(given as Given<I>, cluster, note => notes.push(note))
    if (notes.length === 0) return result
    const warnings = (result.about?.['warnings'] ?? []) as readonly string[]
    return { ...result, about: { ...result.about, warnings: [...notes, ...warnings] } }
  },
})

export const truncateForResponse = (text: string | null, charactersMax = 2_000): string | null =>
  text === null || text.length <= charactersMax
    ? text
    : `${text.slice(0, charactersMax)}… (${text.length - charactersMax} more characters)`
