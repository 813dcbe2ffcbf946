import { RegistryError } from '../registry-error.ts'

export interface RegistryRequest {
  readonly method: string
  /** The variable parts of the path, by their names in the route. */
  readonly path: Readonly<Record<string, string>>
  readonly query: URLSearchParams
  readonly body: Readonly<Record<string, unknown>>
  /** The context from the `/contexts/NAME/…` prefix, which any route may have. */
  readonly context: string
}

/** The result is sent as JSON. A string is already JSON. */
export type RouteHandler = (request: RegistryRequest) => unknown
export type Routes = Readonly<Record<string, RouteHandler>>

/** The response to a batch, with one result per request. Sent with status 207. */
export class MultiStatus {
  readonly results: readonly object[]

  constructor(results: readonly object[]) {
    this.results = results
  }
}

interface Route {
  readonly method: string
  readonly parts: readonly string[]
  readonly handler: RouteHandler
}

/** Finds the handler for paths such as `GET /subjects/{subject}/versions`. */
export class RegistryRouter {
  /** Routes keyed by their number of segments and their first segment, which is never a variable. */
  readonly #routes = new Map<string, readonly Route[]>()

  constructor(routes: Routes) {
    for (const [name, handler] of Object.entries(routes)) {
      const [method = '', template = ''] = name.split(' ')
      const parts = partsOf(template)
      const others = this.#routes.get(shapeOf(parts)) ?? []
      this.#routes.set(shapeOf(parts), [...others, { method, parts, handler }])
    }
  }

  /** Rejects unknown paths and unsupported methods. `OPTIONS` lists the supported methods. */
  find(
    method: string,
    pathname: string,
  ): { readonly handler: RouteHandler; readonly path: RegistryRequest['path']; readonly context: string } {
    const all = partsOf(pathname).map(decodeSegment)
    const isInContext = all[0] === 'contexts' && all.length > 2
    const parts = isInContext ? all.slice(2) : all
    const context = isInContext ? contextName(all[1] ?? '') : '.'
    const routeMethod = method === 'HEAD' ? 'GET' : method
    const known = new Set<string>()
    for (const route of this.#routes.get(shapeOf(parts)) ?? []) {
      const path = match(route.parts, parts)
      if (path !== undefined && route.method === routeMethod) return { handler: route.handler, path, context }
      if (path !== undefined) known.add(route.method)
    }
    if (known.size === 0) throw new RegistryError(404, 'HTTP 404 Not Found')
    if (method !== 'OPTIONS') throw new RegistryError(405, 'HTTP 405 Method Not Allowed')
    return { handler: () => [...known, 'OPTIONS'].join(', '), path: {}, context }
  }
}

/** Context names start with a dot. In a path, the dot and the surrounding colons are optional. */
export const contextName = (given: string): string => `.${given.replace(/^:|:$/g, '').replace(/^\./, '')}`

const shapeOf = (parts: readonly string[]): string => `${parts.length} ${parts[0] ?? ''}`

const partsOf = (path: string): readonly string[] => path.split('/').filter(part => part !== '')

function decodeSegment(part: string): string {
  if (!part.includes('%')) return part
  try {
    return decodeURIComponent(part)
  } catch {
    throw new RegistryError(400, `The path has ${JSON.stringify(part)}, which is not encoded as a URL should be.`)
  }
}

function match(template: readonly string[], parts: readonly string[]): Readonly<Record<string, string>> | undefined {
  if (template.length !== parts.length) return undefined
  const path: Record<string, string> = {}
  for (const [index, expected] of template.entries()) {
    const part = parts[index] as string
    if (expected.startsWith('{')) path[expected.slice(1, -1)] = part
    else if (expected !== part) return undefined
  }
  return path
}
