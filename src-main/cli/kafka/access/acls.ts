// The `acls` command, the counterpart of kafka-acls.sh. `context.given` holds the parsed command-line options.
import { patternNames } from '../../../../broker-core/kafka/model/acls.ts'
import {
  type AclBinding,
  anyResource,
  addAcls,
  removeAcls,
  listAcls,
  everyAclOf,
  type Resource,
  type ResourceAcls,
} from '../../../../broker-core/client/admin/acls.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { patternOf, parsePrincipal, selectResources, buildAcls, resourcePatternText, aclText } from './acl-choice.ts'
import { confirmations } from '../../shell/input-lines.ts'
import { defineCommand, type CommandContext } from '../../shell/command.ts'
import { UsageFailure, expectDone } from '../../shell/failure.ts'
import { flag, optionalText, text, repeatableOption } from '../../shell/options.ts'

const options = {
  list: flag('list the ACLs'),
  add: flag('add ACLs'),
  remove: flag('remove ACLs, after confirmation'),
  topic: repeatableOption('TOPIC', 'ACLs for a topic; * stands for all'),
  group: repeatableOption('GROUP', 'ACLs for a group'),
  'transactional-id': repeatableOption('ID', 'ACLs for a transactional id'),
  'delegation-token': repeatableOption('ID', 'ACLs for a delegation token'),
  'user-principal': repeatableOption('User:NAME', 'ACLs for the tokens of a user'),
  cluster: flag('ACLs for the cluster'),
  'allow-principal': repeatableOption('User:NAME', 'the principal to allow'),
  'deny-principal': repeatableOption('User:NAME', 'the principal to deny'),
  'allow-host': repeatableOption('ADDRESS', 'the host to allow (default: all hosts)'),
  'deny-host': repeatableOption('ADDRESS', 'the host to deny (default: all hosts)'),
  operation: repeatableOption('OPERATION', 'Read, Write, Create, Describe, … (default: All)'),
  producer: flag('what a producer needs: Write, Describe and Create on the topics, Write and Describe on the transactional id'),
  idempotent: flag('with --producer: also what an idempotent producer needs before Kafka 2.8'),
  consumer: flag('what a consumer needs: Read and Describe on the topics, Read on the group'),
  principal: {
    ...optionalText('User:NAME', 'with --list: only ACLs for this user; may be repeated'),
    // Keeps the values of all repetitions.
    read: (all: readonly string[]) => all,
  },
  'resource-pattern-type': text('TYPE', 'literal (default) or prefixed; with --list and --remove also any or match'),
  force: flag('remove without confirmation'),
}

type Context = CommandContext<typeof options>

export const aclsCommand = defineCommand({
  summary: 'Lists, adds and removes ACLs.',
  options,
  examples: ['--add --allow-principal User:bob --operation Read --topic orders'],
  errorPrefix: 'Error while executing ACL command: ',
  async run(context) {
    const { given } = context
    validateOptions(given)
    if (given.list) return list(context)
    const requestedAcls = buildAcls(given)
    if (given.add) validateAdd(given, requestedAcls)
    const client = await context.connect()
    if (given.add) for (const resourceAcls of requestedAcls) await add(context, client, resourceAcls)
    else await remove(context, client, requestedAcls)
  },
})

function validateOptions(given: Context['given']): void {
  const isGiven = (name: keyof typeof given) => (Array.isArray(given[name]) ? given[name].length > 0 : Boolean(given[name]))
  if (['list', 'add', 'remove'].filter(name => isGiven(name as 'list')).length !== 1)
    throw new UsageFailure('Command must include exactly one action: --list, --add, --remove.')
  const incompatibleOptions = [
    ['list', ['producer', 'consumer', 'allow-host', 'allow-principal', 'deny-host', 'deny-principal']],
    ['producer', ['operation', 'deny-principal', 'deny-host']],
    ['consumer', ['operation', 'deny-principal', 'deny-host']],
  ] as const
  for (const [option, others] of incompatibleOptions) {
    const other = isGiven(option) ? others.find(isGiven) : undefined
    if (other !== undefined) throw new UsageFailure(`Option "[${option}]" can't be used with option "[${other}]"`)
  }
  if (isGiven('principal') && !given.list) throw new UsageFailure('The --principal option is only available if --list is set')
  if (given.producer && !isGiven('topic')) throw new UsageFailure('With --producer you must specify a --topic')
  if (given.idempotent && !given.producer)
    throw new UsageFailure('The --idempotent option is only available if --producer is set')
  const hasNonConsumerResources = !given.producer && (given.cluster || isGiven('transactional-id'))
  if (given.consumer && (!isGiven('topic') || !isGiven('group') || hasNonConsumerResources))
    throw new UsageFailure(
      'With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id option should be specified.',
    )
}

function validateAdd(given: Context['given'], requestedAcls: readonly ResourceAcls[]): void {
  const pattern = patternNames[patternOf(given)] ?? 'UNKNOWN'
  if (pattern !== 'LITERAL' && pattern !== 'PREFIXED')
    throw new UsageFailure(`A '--resource-pattern-type' value of '${pattern}' is not valid when adding acls.`)
  if (requestedAcls.some(({ acls }) => acls.length === 0))
    throw new UsageFailure('You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.')
}

const formatAclLines = (acls: readonly AclBinding[]): string => acls.map(it => `\t${aclText(it)}`).join('\n')

async function add({ io }: Context, client: KafkaClient, { resource, acls }: ResourceAcls): Promise<void> {
  const existing = new Set((await listAcls(client, resource)).flatMap(found => found.acls.map(aclText)))
  const name = resourcePatternText(resource)
  for (const acl of acls.filter(it => existing.has(aclText(it))))
    await io.write(`Acl (pattern=${name}, entry=${aclText(acl)}) already exists.\n`)
  const missing = acls.filter(it => !existing.has(aclText(it)))
  if (missing.length === 0) return
  await io.write(`Adding ACLs for resource \`${name}\`: \n ${formatAclLines(missing)}\n\n`)
  for (const outcome of await addAcls(client, missing)) expectDone(outcome, { api: 'CreateAcls' })
}

async function remove({ given, io }: Context, client: KafkaClient, requestedAcls: readonly ResourceAcls[]): Promise<void> {
  const isConfirmed = given.force ? async () => true : confirmations(io)
  for (const { resource, acls } of requestedAcls) {
    if (!(await isConfirmed(formatRemovalPrompt(resource, acls)))) continue
    for (const outcome of await removeAcls(client, acls.length === 0 ? [everyAclOf(resource)] : acls))
      expectDone(outcome, { api: 'DeleteAcls' })
  }
}

function formatRemovalPrompt(resource: Resource, acls: readonly AclBinding[]): string {
  const from = `resource filter \`${resourcePatternText(resource)}\`? (y/n)`
  if (acls.length === 0) return `Are you sure you want to delete all ACLs for ${from}`
  return `Are you sure you want to remove ACLs: \n ${formatAclLines(acls)}\n from ${from}`
}

async function list(context: Context): Promise<void> {
  const { given, io } = context
  const client = await context.connect()
  const resources = selectResources(given)
  const aclsByResource = new Map<string, ResourceAcls>()
  for (const resource of resources.length === 0 ? [anyResource] : resources)
    for (const resourceAcls of await listAcls(client, resource))
      aclsByResource.set(resourcePatternText(resourceAcls.resource), resourceAcls)
  const principals = given.principal.filter(it => it !== '').map(parsePrincipal)
  if (principals.length === 0) return printAcls(context, [...aclsByResource.values()])
  const aclsByPrincipal = principals.map(principal => ({
    principal,
    resources: [...aclsByResource.values()]
      .map(({ resource, acls }) => ({ resource, acls: acls.filter(it => it.principal === principal) }))
      .filter(({ acls }) => acls.length > 0),
  }))
  if (given.json)
    return printAcls(
      context,
      aclsByPrincipal.flatMap(it => it.resources),
    )
  for (const principalAcls of aclsByPrincipal) {
    await io.write(`ACLs for principal \`${principalAcls.principal}\`\n`)
    await printAcls(context, principalAcls.resources)
  }
}

async function printAcls({ given, io }: Context, resources: readonly ResourceAcls[]): Promise<void> {
  // Existing scripts expect this field to be named `rules`.
  const output = resources.map(it => ({ resource: it.resource, rules: it.acls }))
  if (given.json) return io.write(`${JSON.stringify(output, null, 2)}\n`)
  for (const { resource, acls } of resources)
    await io.write(`Current ACLs for resource \`${resourcePatternText(resource)}\`:\n${formatAclLines(acls)}\n\n`)
}
