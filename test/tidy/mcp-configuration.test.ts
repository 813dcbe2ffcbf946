import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { projectFolder } from '../helpers/project/source-files.ts'

// Without a shell, Windows starts only executables, and `brokerbench` is a batch file there.
it('the manual repeats each MCP configuration for Windows, through cmd /c', () => {
  const page = readFileSync(join(projectFolder, 'docs', 'guides', 'agents.md'), 'utf8')
  const servers = [...page.matchAll(/^\{ "mcpServers".*/gm)].map(
    ([json]) => JSON.parse(json).mcpServers.kafka as { command: string; args: string[] },
  )
  const direct = servers.filter(({ command }) => command !== 'cmd')
  expect(direct).not.toEqual([])
  for (const { command, args } of direct) expect(servers).toContainEqual({ command: 'cmd', args: ['/c', command, ...args] })
})
