import type { Operation, Transport } from '../../contract/calls/common.ts'
import { testClusterCalls } from '../../contract/calls/test-cluster.ts'
import { cancelled, notFound, refused } from '../failures.ts'
import { once } from '../once.ts'
import type { AnyHandler, CallContext, Dispatcher, DispatcherOptions, Handlers } from './handlers.ts'
import { parseInput } from './parse-input.ts'
import { isObject } from '../../shared/json/is-object.ts'

/** Checks each request against the contract (name, transport, input, permission to write), and then runs its handler. */
export function createDispatcher(options: DispatcherOptions): Dispatcher {
  async function prepare(kind: Operation['kind'], requested: string, rawInput: unknown) {
    const operation = await findOperation(requested, kind, options.transport)
    const name = requested as keyof Handlers
    const input = parseInput(operation.input, rawInput)
    const connection = findWriteTarget(operation, input)
    const wrap = connection === null ? undefined : await options.guardWrite?.({ name, kind, input, connection })
    const handler = (await options.loadHandlers(name))[name] as AnyHandler | undefined
    if (handler === undefined) throw refused(`this process does not support ${name}`)
    return (context: CallContext) => (wrap?.(handler) ?? handler)(input, context)
  }
  const hold = (input: unknown) =>
    isObject(input) && typeof input.connection === 'string' ? options.holdConnection?.(input.connection) : undefined
  return {
    async call(name, input, context) {
      const run = await prepare('call', name, input)
      if (context.signal.aborted) throw cancelled(context.signal)
      const release = hold(input)
      try {
        return await run(context)
      } finally {
        release?.()
      }
    },
    async *stream(name, input, context) {
      const run = await prepare('stream', name, input)
      const release = hold(input)
      try {
        if (!context.signal.aborted) yield* run(context) as AsyncIterable<unknown>
      } finally {
        release?.()
      }
    },
  }
}

const loadContract = once(async () => (await import('../../contract/contract.ts')).contract)

/** Most tests need only the calls of the test cluster, and building the schemas of all others takes longer than a reset. */
async function lookUp(name: string): Promise<Operation | undefined> {
  const operations: Readonly<Record<string, Operation>> = Object.hasOwn(testClusterCalls, name)
    ? testClusterCalls
    : await loadContract()
  return Object.hasOwn(operations, name) ? operations[name] : undefined
}

export const isStream = async (name: string): Promise<boolean> => (await lookUp(name))?.kind === 'stream'

async function findOperation(name: string, kind: Operation['kind'], transport: Transport): Promise<Operation> {
  const operation = await lookUp(name)
  if (operation?.kind !== kind) throw notFound(`there is no ${kind} ${JSON.stringify(name)}`)
  if (!operation.transports.includes(transport)) throw notFound(`${name} is not exposed on the transport "${transport}"`)
  return operation
}

/** Returns the connection that the operation writes to with this input, or null if it only reads. */
function findWriteTarget({ writes }: Operation, input: unknown): string | null {
  if (typeof writes === 'function') return writes(input as never)
  return writes ? ((input as { readonly connection?: string } | undefined)?.connection ?? 'local') : null
}
