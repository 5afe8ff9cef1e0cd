// Writes the contents page of the courses from the tours and missions. www/page/course.js adds the reader's progress.

import path from 'node:path';
import { guideAddress } from '../../www/lab/run/address.js';
import { count } from '../../www/lab/text/format.js';
import { lessonNumber } from '../../www/lab/text/lessons.js';
import { escaped } from '../../www/lab/text/tables.js';
import { addressOf, chapters } from '../docs/chapters.mjs';
import { Stop } from '../shell.mjs';
import { WWW, readText } from './files.mjs';
import { allMissions } from './missions.mjs';
import { allTours } from './tours.mjs';

/** @typedef {import('../../www/lab/engine/messages.js').Tour} Tour */

/** The protocols of the tours and missions that belong to no course. @type {Record<string, string>} */
const PROTOCOLS = {
  raft: 'Raft',
  vr: 'Viewstamped Replication',
  watercraft: 'WaterCraft',
  itchain: 'it-chain',
  pocket: 'Sockets',
};

/** @param {{id: string}} guide */
const keyOf = ({ id }) => id.slice(0, id.indexOf('/'));
/** @param {{id: string}} guide */
const protocolOf = (guide) => PROTOCOLS[keyOf(guide)] ?? keyOf(guide);

export function courseHtml() {
  const tours = allTours();
  const titles = [...new Set(tours.map(({ course }) => course))].filter((title) => title !== '');
  const courses = titles.map((title) => courseSection(tours.filter(({ course }) => course === title)));
  const others = tours
    .filter(({ course }) => course === '')
    .map((tour) => `<li ${tourData(tour)}>${name(tour)}${length(`${protocolOf(tour)} · ${tour.minutes} min`)}</li>`);
  const missions = allMissions().map(
    (mission) => `<li data-mission="${mission.id}">${name(mission)}${length(protocolOf(mission))}</li>`,
  );
  const sections = [
    ...courses,
    `<section id="missions"><h2>Cause the failure yourself</h2><p>Reach a goal in as few actions as you can.</p><ul>${missions.join('\n')}</ul></section>`,
    `<section id="tours"><h2>More lessons</h2><ul>${others.join('\n')}</ul></section>`,
  ];
  return readText(path.join(WWW, 'course.html')).replace('<!-- contents -->', () => sections.join('\n'));
}

/** @param {Tour[]} lessons */
function courseSection(lessons) {
  const first = /** @type {Tour} */ (lessons[0]);
  const minutes = lessons.reduce((sum, lesson) => sum + lesson.minutes, 0);
  const key = keyOf(first);
  return [
    // The first course's address shows the page's introduction too, which has its id.
    key === 'raft' ? '<section>' : `<section id="${key}">`,
    `<div class="course-head"><h2><a href="#${key}">${escaped(first.course)}</a></h2>`,
    `<p>${count(lessons.length, 'lesson')}, about ${minutes} minutes</p>`,
    `<a class="start" href="./${guideAddress(first.id)}">Start</a></div>`,
    `<ol>${lessons.map(lessonItem).join('\n')}</ol>`,
    '</section>',
  ].join('\n');
}

/** @param {Tour} lesson */
function lessonItem(lesson) {
  const reading = lesson.handbook.split(' ').map((file) => {
    const chapter = chapters().find((one) => one.file === `handbook/${file}`);
    if (!chapter) throw new Stop(`The lesson ${lesson.id} names “${file}”, which is not a chapter of the handbook.`);
    return `<a href="../handbook/${addressOf(chapter.file)}">${escaped(chapter.title)}</a>`;
  });
  return [
    `<li ${tourData(lesson)}><span class="number">${lessonNumber(lesson)}</span>`,
    name(lesson),
    length(`${lesson.minutes} min`),
    `<p>${escaped(lesson.about)}</p><p class="reading">Handbook: ${reading.join(', ')}</p></li>`,
  ].join('');
}

/** @param {Tour} tour */
function tourData({ id, edition, chapters: { length: total } }) {
  return `data-tour="${id}" data-edition="${edition}" data-chapters="${total}"`;
}

/** @param {{id: string, title: string}} guide */
function name({ id, title }) {
  return `<a class="name" href="./${guideAddress(id)}">${escaped(title)}</a>`;
}

/** @param {string} words */
function length(words) {
  return `<span class="length"><span class="progress"></span>${escaped(words)}</span>`;
}
