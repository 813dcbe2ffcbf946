import { type RegistryClient, findRegistryError } from '../../../src-main/connections/registry/client.ts'
import { createInMemoryRegistry } from './in-memory-registry.ts'

/** Our own registry behind the client of the workbench, without a network. */
export function createInMemoryRegistryClient() {
  const registry = createInMemoryRegistry()
  const asked: string[] = []
  const client: RegistryClient = {
    async request(path, { method = 'GET', body } = {}) {
      asked.push(`${method} ${path}`)
      const answer = await registry.ask(`${method} ${path}`, body as object | undefined)
      const isRefusal = typeof answer === 'number' && answer >= 10_000
      if (!isRefusal) return typeof answer === 'string' ? answer : JSON.stringify(answer)
      const text = JSON.stringify({ error_code: answer, message: `error ${answer}` })
      throw findRegistryError({ status: Number(String(answer).slice(0, 3)), location: undefined, text }, 'http://registry', false)
    },
  }
  return { client, asked, ask: registry.ask }
}
