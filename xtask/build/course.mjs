// Writes the contents page of the courses from the list of lessons. www/page/course.js adds the reader's progress.

import path from 'node:path';
import { lessonAddress } from '../../www/lab/run/lessons/address.js';
import { count } from '../../www/lab/text/format.js';
import { escaped } from '../../www/lab/text/tables.js';
import { addressOf, chapters } from '../docs/chapters.mjs';
import { Stop } from '../shell.mjs';
import { WWW, readText } from './files.mjs';
import { allLessons, lessonNumber } from './lessons.mjs';

/** @typedef {import('../../www/lab/engine/messages.js').ListedLesson} ListedLesson */

/** The protocols of the lessons that belong to no course. @type {Record<string, string>} */
const PROTOCOLS = {
  raft: 'Raft',
  vr: 'Viewstamped Replication',
  watercraft: 'WaterCraft',
  itchain: 'it-chain',
  pocket: 'Sockets',
};

/** @param {{id: string}} lesson */
const keyOf = ({ id }) => id.slice(0, id.indexOf('/'));
/** @param {{id: string}} lesson */
const protocolOf = (lesson) => PROTOCOLS[keyOf(lesson)] ?? keyOf(lesson);

export function courseHtml() {
  const lessons = allLessons();
  const titles = [...new Set(lessons.flatMap(({ course }) => course ?? []))];
  const courses = titles.map((title) => courseSection(lessons.filter(({ course }) => course === title)));
  const item = (/** @type {ListedLesson} */ lesson) => {
    const words = `${protocolOf(lesson)}${lesson.minutes ? ` · ${lesson.minutes} min` : ''}`;
    return `<li ${lessonData(lesson)}>${name(lesson)}${length(words)}</li>`;
  };
  const others = lessons.filter(({ course, level }) => !course && level !== 'goal').map(item);
  const goals = lessons.filter(({ level }) => level === 'goal').map(item);
  const sections = [
    ...courses,
    `<section id="missions"><h2>Cause the failure yourself</h2><p>Reach a goal in as few actions as you can.</p><ul>${goals.join('\n')}</ul></section>`,
    `<section id="tours"><h2>More lessons</h2><ul>${others.join('\n')}</ul></section>`,
  ];
  return readText(path.join(WWW, 'course.html')).replace('<!-- contents -->', () => sections.join('\n'));
}

/** @param {ListedLesson[]} lessons */
function courseSection(lessons) {
  const first = /** @type {ListedLesson} */ (lessons[0]);
  const minutes = lessons.reduce((sum, lesson) => sum + (lesson.minutes ?? 0), 0);
  const key = keyOf(first);
  return [
    // The first course's address shows the page's introduction too, which has its id.
    key === 'raft' ? '<section>' : `<section id="${key}">`,
    `<div class="course-head"><h2><a href="#${key}">${escaped(first.course ?? '')}</a></h2>`,
    `<p>${count(lessons.length, 'lesson')}, about ${minutes} minutes</p>`,
    `<a class="start" href="./${lessonAddress(first.id)}">Start</a></div>`,
    `<ol>${lessons.map(lessonItem).join('\n')}</ol>`,
    '</section>',
  ].join('\n');
}

/** @param {ListedLesson} lesson */
function lessonItem(lesson) {
  const reading = (lesson.handbook ?? []).map((file) => {
    const chapter = chapters().find((one) => one.file === `handbook/${file}`);
    if (!chapter) throw new Stop(`The lesson ${lesson.id} names “${file}”, which is not a chapter of the handbook.`);
    return `<a href="../handbook/${addressOf(chapter.file)}">${escaped(chapter.title)}</a>`;
  });
  return [
    `<li ${lessonData(lesson)}><span class="number">${lessonNumber(lesson.id)}</span>`,
    name(lesson),
    length(`${lesson.minutes} min`),
    `<p>${escaped(lesson.about)}</p><p class="reading">Handbook: ${reading.join(', ')}</p></li>`,
  ].join('');
}

/** @param {ListedLesson} lesson */
function lessonData({ id, cards }) {
  return `data-lesson="${id}" data-cards="${cards.join(' ')}"`;
}

/** @param {{id: string, title: string}} lesson */
function name({ id, title }) {
  return `<a class="name" href="./${lessonAddress(id)}">${escaped(title)}</a>`;
}

/** @param {string} words */
function length(words) {
  return `<span class="length"><span class="progress"></span>${escaped(words)}</span>`;
}
