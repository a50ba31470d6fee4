// Numbers, durations and lists as text.

/** @param {number} value */
export function number(value) {
  return value >= 1e9 ? value.toExponential(1) : value.toLocaleString("en-US");
}

/**
 * @param {number} value
 * @param {string} noun in the singular
 */
export function count(value, noun) {
  return `${number(value)} ${noun}${value === 1 ? "" : "s"}`;
}

/**
 * An age, in its largest unit.
 * @param {number} millis
 */
export function age(millis) {
  const seconds = Math.max(0, Math.floor(millis / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 172800) return `${Math.floor(seconds / 3600)} h`;
  return `${Math.floor(seconds / 86400)} days`;
}

/**
 * A short duration.
 * @param {number} millis
 */
export function duration(millis) {
  const size = Math.abs(millis);
  if (size >= 1000) return `${(millis / 1000).toFixed(1)} s`;
  return `${millis.toFixed(size < 10 ? 1 : 0)} ms`;
}

/**
 * The time of day in the browser's zone.
 * @param {number} epochMillis
 */
export function clock(epochMillis) {
  return new Date(epochMillis).toLocaleTimeString("en-GB");
}

/**
 * The first names, and how many more there are.
 * @param {string[]} names
 * @param {number} limit
 */
export function list(names, limit, total = names.length) {
  const shown = names.slice(0, limit);
  const more = total - shown.length;
  return shown.join(", ") + (more > 0 ? ` and ${number(more)} more` : "");
}

/**
 * A constant such as LOCAL_STALL as words.
 * @param {string} constant
 */
export function words(constant) {
  return capital(constant.toLowerCase().replaceAll("_", " "));
}

/** @param {string} text */
export function capital(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
