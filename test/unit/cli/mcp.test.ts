import { describe, expect, it, onTestFinished } from 'vitest'
import { formatToolResult, truncateForResponse, type ToolContext } from '../../../src-main/cli/mcp/mcp-tool.ts'
import { findCoordinator } from '../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { writingTools } from '../../../src-main/cli/mcp/mcp-writing.ts'
import { scriptedCluster } from '../client/scripted-cluster.ts'

describe('MCP responses', () => {
  it('stay valid JSON if a field is undefined', () => {
    expect(JSON.parse(formatToolResult({ about: { a: undefined, b: 1 }, rows: [] }))).toEqual({ b: 1, rows: [] })
  })

  it('are JSON, and say what they leave out', () => {
    const rows = Array.from({ length: 100 }, (_, index) => ({ index, value: 'x'.repeat(1_000) }))
    const answer = JSON.parse(formatToolResult({ about: { topic: 'orders' }, rows, rowsAre: 'records' })) as {
      records: unknown[]
      recordsLeftOut: number
    }
    expect(answer.records.length).toBeGreaterThan(10)
    expect(answer.records.length + answer.recordsLeftOut).toBe(100)
    expect(JSON.parse(formatToolResult({ rows: [], rowsAre: 'records' }))).toEqual({ records: [] })
    expect(truncateForResponse('abcdef', 2)).toBe('ab… (4 more characters)')
  })
})

it('reset_group_offsets fails if the group cannot be described, instead of assuming that it has no members', async () => {
  const cluster = await scriptedCluster(1)
  const client = cluster.client()
  onTestFinished(() => client.close())
  const coordinator = { nodeId: -1, host: '', port: -1, errorCode: errorCode('GROUP_AUTHORIZATION_FAILED'), errorMessage: null }
  cluster.answer(findCoordinator, body => ({
    ...findCoordinator.response.zero,
    coordinators: body.coordinatorKeys.map(key => ({ key, ...coordinator })),
  }))
  const tool = writingTools.find(({ name }) => name === 'reset_group_offsets')
  const context = { client: async () => client } as ToolContext
  await expect(tool?.run({ group: 'g', topic: 'missing', to: 'earliest' }, context)).rejects.toMatchObject({
    code: 'GROUP_AUTHORIZATION_FAILED',
  })
})
