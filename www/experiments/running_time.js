// The clock for time limits. It leaves out the time in which the tab was frozen or the computer slept, so that an
// experiment doesn't blame the cluster for that time. web/browser/src/running_time.rs has the rules.

/** It exists as soon as `tabraft` does. @returns {{ nowMs(): number, leftMs(beganMs: number, limitMs: number): number }} */
const runningTime = () => Reflect.get(globalThis, "tabraftRunningTime");

/** The milliseconds for which this tab has been running. Only differences have a meaning. */
export const runningMs = () => runningTime().nowMs();

/** Whether a time limit has expired. @param {number} beganMs What `runningMs` returned at its start. @param {number} limitMs */
export const hasExpired = (beganMs, limitMs) => runningTime().leftMs(beganMs, limitMs) <= 0;
