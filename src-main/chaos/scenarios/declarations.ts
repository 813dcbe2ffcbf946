// Checks the entries of a scenario file against what the top of the file declares. A feed, a fault or an expectation may only name topics
// that are listed under `topics`, and may only use the fields of the file's `format`.
// `entry` is one YAML mapping. `entry.refuse(field, message)` throws an error that points at the line of that field.
import { didYouMean, YamlFields } from '../../base/yaml/yaml-fields.ts'
import type { Guarantee } from './scenario.ts'

export interface ScenarioDeclarations {
  readonly format: number
  /** At-least-once or exactly-once: the guarantee that the user has requested, or else that of the file. */
  readonly guarantee: Guarantee
  /** The number of brokers. */
  readonly brokers: number
  readonly topics: readonly string[]
}

/**
 * Throws if the entry has one of these fields in a file of format 1. Releases that only know format 1 reject the field `format`, so they
 * never misread a file that declares a newer one.
 */
export function requireFormat2(entry: YamlFields, format: number, fields: readonly string[]): void {
  const usedField = fields.find(name => entry.has(name))
  if (usedField !== undefined && format < 2) entry.refuse(usedField, `"${usedField}" needs "format: 2" at the top of the file.`)
}

/** Reads a field that names one of the declared topics. */
export function readDeclaredTopic(entry: YamlFields, field: string, declared: ScenarioDeclarations): string {
  const topic = entry.text(field)
  assertTopicDeclared(entry, field, topic, declared)
  return topic
}

/** Reads a field that names one or several of the declared topics. */
export function readDeclaredTopics(entry: YamlFields, field: string, declared: ScenarioDeclarations): string[] {
  const listedTopics = Array.isArray(entry.values[field]) ? entry.list(field).map(String) : [entry.text(field)]
  if (listedTopics.length === 0) entry.refuse(field, `"${field}" must name a topic.`)
  for (const topic of listedTopics) assertTopicDeclared(entry, field, topic, declared)
  return listedTopics
}

export function assertTopicDeclared(entry: YamlFields, field: string, topic: string, { topics }: ScenarioDeclarations): void {
  if (!topics.includes(topic)) entry.refuse(field, `"${topic}" is not among the "topics".${didYouMean(topic, topics)}`)
}
