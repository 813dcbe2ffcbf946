// The context for handling a group's requests, and the lookup of group configs. A group can override a broker setting, but only within
// the broker's minimum and maximum.

import type { CoordinatorMetadata } from '../../ports.ts'
import type { BoundedSetting, GroupSettings } from '../settings.ts'

/** What decisions on consumer, share and streams groups need besides the group: settings and the newest metadata. */
export interface GroupContext {
  readonly settings: GroupSettings
  readonly metadata: Pick<CoordinatorMetadata, 'topic' | 'topicById' | 'topicNames' | 'partitionRacks' | 'groupConfig'>
  /** A counter that increases with every change of topics. It is unrelated to the feature `metadata.version`. */
  metadataVersion(): number
}

/** The client that has sent a request, and the version of that request. */
export interface GroupCaller {
  readonly clientId: string
  /** In Kafka's form: a slash and the address. */
  readonly clientHost: string
  readonly apiVersion: number
}

/** CG-13: returns a consumer group's own setting, clamped to the broker's limits, or else the broker's default. */
export function sessionTimeoutMs({ metadata, settings }: GroupContext, groupId: string): number {
  const configured = parseSetting(metadata.groupConfig(groupId).get('consumer.session.timeout.ms'))
  if (configured === undefined) return settings.consumerSessionTimeoutMs
  return Math.min(Math.max(configured, settings.consumerSessionTimeoutMsMin), settings.consumerSessionTimeoutMsMax)
}

export function heartbeatIntervalMs({ metadata, settings }: GroupContext, groupId: string): number {
  const configured = parseSetting(metadata.groupConfig(groupId).get('consumer.heartbeat.interval.ms'))
  if (configured === undefined) return settings.consumerHeartbeatIntervalMs
  return Math.min(Math.max(configured, settings.consumerHeartbeatIntervalMsMin), settings.consumerHeartbeatIntervalMsMax)
}

export function assignmentIntervalMs({ metadata, settings }: GroupContext, groupId: string): number {
  const configured = parseSetting(metadata.groupConfig(groupId).get('consumer.assignment.interval.ms'))
  if (configured === undefined) return settings.consumerAssignmentIntervalMs()
  return Math.min(Math.max(configured, settings.consumerAssignmentIntervalMsMin), settings.consumerAssignmentIntervalMsMax)
}

/** SH-09: a share group's own setting, within the broker's limits. */
export const shareTimeMs = (context: GroupContext, groupId: string, name: keyof GroupSettings['shareTimes']): number =>
  readSetting(context.settings.shareTimes[name], context.metadata.groupConfig(groupId).get(`share.${name}`))

/** STR-12: a streams group's own setting, within the broker's limits. */
export const streamsSetting = (context: GroupContext, groupId: string, name: keyof GroupSettings['streams']): number =>
  readSetting(context.settings.streams[name], context.metadata.groupConfig(groupId).get(`streams.${name}`))

function readSetting({ getDefault, min, max }: BoundedSetting, groupValue: string | undefined): number {
  const configured = parseSetting(groupValue)
  return configured === undefined ? getDefault() : Math.min(Math.max(configured, min), max)
}

const parseSetting = (text: string | undefined): number | undefined =>
  text === undefined || !/^\d+$/.test(text) ? undefined : Number(text)
