import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { runCli } from '../../helpers/app/run-cli.ts'

it('--version prints the release of Kafka that the commands are compared with', async () => {
  const pom = readFileSync(join(import.meta.dirname, '../../peers/kafka/pom.xml'), 'utf8')
  const release = /<kafka\.version>(.+)<\/kafka\.version>/.exec(pom)?.[1]
  expect(await runCli(['topics', '--version'])).toMatchObject({ status: 0, stdout: `${release}\n` })
})
