import { expect, it } from 'vitest'
import type { RunningApp } from '../../../src-main/cli/connection/resolve-cluster.ts'
import { announceKeychainPrompt } from '../../../src-main/cli/connection/secrets-advice.ts'

it.each([
  { states: ['locked', 'locked', 'waiting'], noteCount: 1 },
  { states: ['waiting', 'waiting'], noteCount: 1 },
  { states: ['waiting', undefined], noteCount: 0 },
  { states: [undefined], noteCount: 0 },
] as const)('a command prints $noteCount notes if the keychain is $states', async ({ states, noteCount }) => {
  const remaining = [...states]
  const nextApp = (): RunningApp => ({
    folder: '',
    brokerPorts: [],
    connections: new Map([['staging', { hasSecrets: true, keychain: remaining.shift() }]]),
  })
  const notes: string[] = []
  const io = { printError: (line: string) => void notes.push(line), signal: new AbortController().signal }
  await announceKeychainPrompt({ app: nextApp(), connection: 'staging' }, () => Promise.resolve(nextApp()), io, 0)
  expect(remaining).toEqual([])
  expect(notes).toEqual(Array(noteCount).fill(expect.stringContaining('waiting for the system keychain')))
})
