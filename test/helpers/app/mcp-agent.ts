import { join } from 'node:path'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { projectFolder } from './serve-process.ts'

export interface Agent {
  readonly client: Client
  /** Returns the tool's result, or `{ failure }` with the text of its error. */
  call(name: string, given: Record<string, unknown>): Promise<Record<string, unknown>>
}

/** Starts the built `brokerbench mcp`. */
export async function startAgent(options: readonly string[], env: Readonly<Record<string, string>>): Promise<Agent> {
  const client = new Client({ name: 'test', version: '1' })
  const args = [join(projectFolder, 'out', 'main', 'kafka-commands.js'), 'mcp', ...options]
  await client.connect(new StdioClientTransport({ command: process.execPath, args, env }))
  return {
    client,
    async call(name, given) {
      const { content, isError } = await client.callTool({ name, arguments: given })
      const text = content[0]?.type === 'text' ? content[0].text : ''
      return isError === true ? { failure: text } : (JSON.parse(text) as Record<string, unknown>)
    },
  }
}
